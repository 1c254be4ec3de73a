import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { rootVersionFindings } from '../src/root-versions.js';
import { manifestIn, packageFolders, ROOT } from './manifests.js';

it('what the root shares with the catalog or a package has one version', () => {
  const { catalog } = parse(readFileSync(join(ROOT, 'pnpm-workspace.yaml'), 'utf8')) as {
    catalog: Record<string, string>;
  };
  const packages = packageFolders('packages', 'apps', 'tools').map(manifestIn);
  expect(packages.length).toBeGreaterThan(15);
  expect(rootVersionFindings(manifestIn('.'), catalog, packages)).toEqual([]);
});

it('a version that differs is named, and one that only pnpm can read', () => {
  const root = {
    name: 'root',
    dependencies: { a: '1.0.0', b: '^2.0.0' },
    devDependencies: { c: 'catalog:', d: '1.0.0' },
  };
  const packages = [{ name: 'x', dependencies: { a: 'catalog:', b: '^2.1.0' }, devDependencies: { d: '1.0.0' } }];
  expect(rootVersionFindings(root, { a: '1.1.0', c: '3.0.0' }, packages)).toEqual([
    'c: npm and yarn do not know catalog:',
    'c: catalog: in the root, 3.0.0 in the catalog',
    'a: 1.0.0 in the root, 1.1.0 in the catalog',
    'b: ^2.0.0 in the root, ^2.1.0 in x',
  ]);
});
