// Finds the packages of this repository without the links of the workspace, which only pnpm makes: a project that
// depends on the repository by its git URL builds it with any package manager.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../src/root.mjs';

/** @param {string} folder from the root */
export function manifestOf(folder) {
  return JSON.parse(readFileSync(join(ROOT, folder, 'package.json'), 'utf8'));
}

/** @param {readonly string[]} external the packages that stay outside the bundle */
export function workspaceSources(external) {
  return {
    name: 'workspace-sources',
    setup({ onResolve }) {
      onResolve({ filter: /^@understudy\// }, ({ path }) => {
        const [, name, entry = ''] = /^@understudy\/([^/]+)(\/.+)?$/.exec(path);
        if (external.includes(`@understudy/${name}`)) return { external: true };
        const folder = join(name === 'server' ? 'apps' : 'packages', name);
        return { path: join(ROOT, folder, manifestOf(folder).exports[`.${entry}`]['@understudy/source']) };
      });
      // An executable in `bin/` imports what is built.
      onResolve({ filter: /^\.\.\/dist\// }, ({ path, importer }) => {
        if (importer.includes(join(ROOT, 'node_modules'))) return undefined;
        return { path: join(dirname(importer), path.replace(/\/dist\/(program\/)?/, '/src/').replace(/\.js$/, '.ts')) };
      });
    },
  };
}
