// Finds the packages of this repository without the links of the workspace, which only pnpm makes: a project that
// depends on the repository by its git URL builds it with any package manager.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../src/root.mjs';

/** @param {string} folder from the root */
export function manifestOf(folder) {
  return JSON.parse(readFileSync(join(ROOT, folder, 'package.json'), 'utf8'));
}

/** The folders of the published packages, from the root. */
export function publishedFolders() {
  return ['packages', 'apps']
    .flatMap((group) => readdirSync(join(ROOT, group)).map((name) => `${group}/${name}`))
    .filter((folder) => existsSync(join(ROOT, folder, 'package.json')) && manifestOf(folder).private !== true);
}

/**
 * The source file of each entry of a package, by its name in `dist/`.
 *
 * @returns {Record<string, string>}
 */
export function entriesOf({ exports }) {
  const sources = Object.values(exports).map((entry) => entry['@understudy/source']);
  return Object.fromEntries(sources.map((source) => [source.slice('./src/'.length, -'.ts'.length), source]));
}

const sourceOf = (built) => built.replace(/\/dist\/(program\/)?/, '/src/').replace(/\.js$/, '.ts');

/** @param {readonly string[]} external the packages that stay outside the bundle */
export function workspaceSources(external) {
  return {
    name: 'workspace-sources',
    setup({ onResolve, initialOptions }) {
      onResolve({ filter: /^@understudy\// }, ({ path }) => {
        const [, name, entry = ''] = /^@understudy\/([^/]+)(\/.+)?$/.exec(path);
        if (external.includes(`@understudy/${name}`)) return { external: true };
        const folder = join(name === 'server' ? 'apps' : 'packages', name);
        const { exports, sideEffects } = manifestOf(folder);
        const { browser, '@understudy/source': source } = exports[`.${entry}`];
        if (initialOptions.platform !== 'browser') return { path: join(ROOT, folder, source) };
        return { path: join(ROOT, folder, browser ? sourceOf(browser) : source), sideEffects: sideEffects !== false };
      });
      // An executable in `bin/` imports what is built.
      onResolve({ filter: /^\.\.\/dist\// }, ({ path, importer }) => {
        if (importer.includes(join(ROOT, 'node_modules'))) return undefined;
        return { path: join(dirname(importer), sourceOf(path)) };
      });
    },
  };
}
