import { defineConfig, type Options } from 'tsup';

const ESM: Options = { format: ['esm'], target: 'node20' };

export default defineConfig([
  { ...ESM, entry: ['src/index.ts', 'src/testing/index.ts'], dts: true, clean: ['!program'] },
  { ...ESM, entry: ['src/launch.ts'], outDir: 'dist/program' },
  // The program, as one script with its dependencies, whose compiled code can be kept. `level` stays outside, since it
  // has native code.
  {
    entry: { server: 'src/main.ts' },
    format: ['cjs'],
    target: 'node20',
    outDir: 'dist/program',
    clean: ['!launch.js'],
    noExternal: [/^(?!level$)/],
    // Its text stays in memory.
    minifyWhitespace: true,
    esbuildOptions(options) {
      options.conditions = ['@understudy/source'];
      options.lineLimit = 200;
    },
  },
]);
