// The declarations. The code is bundled by tools/npm-scripts/bundle-commands.mjs.
import { defineConfig } from 'tsup';

export default defineConfig({
  entry: ['src/index.ts'],
  format: ['esm'],
  dts: { only: true, compilerOptions: { noCheck: true } },
});
