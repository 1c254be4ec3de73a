// Bundles both commands into `dist/`, with all their dependencies except LevelDB, which is native code. This is what a
// project gets that depends on this repository by its git URL, with any package manager. So this file does not use the
// workspace, which only pnpm installs.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { ROOT } from './src/root.mjs';

const { dependencies } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));

/** The source file of an import such as `@understudy/raft-core/testing`, from the package's exports. */
function sourceOf(specifier) {
  const [, name, entry = ''] = /^@understudy\/([^/]+)(\/.+)?$/.exec(specifier) ?? [];
  const folder = join(ROOT, name === 'server' ? 'apps' : 'packages', name);
  const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  return join(folder, exports[`.${entry}`]['@understudy/source']);
}

const sources = {
  name: 'sources',
  setup({ onResolve }) {
    onResolve({ filter: /^@understudy\// }, ({ path }) => ({ path: sourceOf(path) }));
    onResolve({ filter: /^\.\.\/dist\// }, ({ path, importer }) => ({
      path: join(dirname(importer), path.replace(/\/dist\/(program\/)?/, '/src/').replace(/\.js$/, '.ts')),
    }));
  },
};

const common = {
  absWorkingDir: ROOT,
  outdir: 'dist',
  bundle: true,
  platform: 'node',
  target: 'node20',
  external: Object.keys(dependencies),
  plugins: [sources],
  logLevel: 'warning',
};

rmSync(join(ROOT, 'dist'), { recursive: true, force: true });
await Promise.all([
  build({ ...common, entryPoints: ['apps/server/bin/understudy.js'], format: 'esm' }),
  // What that executable loads, as in apps/server/tsup.config.ts.
  build({
    ...common,
    entryPoints: { server: 'apps/server/src/main.ts' },
    format: 'cjs',
    outExtension: { '.js': '.cjs' },
    minifyWhitespace: true,
    lineLimit: 200,
  }),
  build({
    ...common,
    entryPoints: ['apps/ctl/bin/understudyctl.js'],
    format: 'esm',
    splitting: true,
    // For CommonJS libraries that load Node's modules.
    banner: {
      js: "import { createRequire as requireOf } from 'node:module'; const require = requireOf(import.meta.url);",
    },
  }),
]);

// Makes `npx ctl` work in a clone. A `bin` in the root's package.json would be slow, since npx first installs such a
// package elsewhere.
const binaries = join(ROOT, 'node_modules', '.bin');
mkdirSync(binaries, { recursive: true });
writeFileSync(join(binaries, 'ctl'), "#!/usr/bin/env node\nimport('../../dist/understudyctl.js');\n", { mode: 0o755 });
writeFileSync(join(binaries, 'ctl.cmd'), '@node "%~dp0\\..\\..\\dist\\understudyctl.js" %*\r\n');
