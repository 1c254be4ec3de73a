// Writes the declarations of all published packages. One run of TypeScript emits a file for each module. Rollup joins those
// into a file for each entry, and drops what no entry reaches, such as the types of bundled dependencies.
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { rollup } from 'rollup';
import { dts } from 'rollup-plugin-dts';
import { removeFiles } from './bundle/remove-files.mjs';
import { entriesOf, manifestOf, publishedFolders } from './bundle/workspace-sources.mjs';
import { ROOT } from './src/root.mjs';
import { toolCommand } from './src/tool-command.mjs';

const MODULES = join(ROOT, 'node_modules', '.cache', 'declarations');

rmSync(MODULES, { recursive: true, force: true });
execFileSync(...toolCommand(ROOT, 'tsc', ['--project', 'tsconfig.declarations.json', '--outDir', MODULES]), {
  cwd: ROOT,
  stdio: 'inherit',
});

for (const folder of publishedFolders()) {
  const names = Object.keys(entriesOf(manifestOf(folder)));
  const bundle = await rollup({
    input: Object.fromEntries(names.map((name) => [name, join(MODULES, folder, 'src', `${name}.d.ts`)])),
    external: (specifier) => !specifier.startsWith('.') && !isAbsolute(specifier),
    treeshake: { moduleSideEffects: 'no-external' },
    plugins: [dts({ respectExternal: true })],
  });
  const dir = join(ROOT, folder, 'dist');
  removeFiles(dir, (path) => path.endsWith('.d.ts'));
  const { output } = await bundle.write({ dir, entryFileNames: '[name].d.ts', chunkFileNames: '[name]-[hash].d.ts' });
  for (const file of output) checkImports(folder, file);
}

/** TypeScript may name an inferred type through any package of the repository that exports it. */
function checkImports(folder, { fileName, imports }) {
  const { dependencies = {} } = manifestOf(folder);
  for (const specifier of imports) {
    const name = /^@understudy\/[^/]+/.exec(specifier)?.[0];
    if (name === undefined || name in dependencies) continue;
    throw new Error(
      `${fileName} of ${folder} imports ${specifier}, which is not a dependency; import that type by name in the source`,
    );
  }
}
