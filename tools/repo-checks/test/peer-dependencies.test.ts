// npm and pnpm install the peers of a dependency by themselves; yarn does not.
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { manifestIn, packageFolders } from './manifests.js';

const needed = packageFolders('packages', 'apps').flatMap((folder) =>
  Object.keys(manifestIn(folder).dependencies ?? {}).flatMap((dependency) => {
    const { peerDependencies = {}, peerDependenciesMeta } = manifestIn(join(folder, 'node_modules', dependency));
    return Object.keys(peerDependencies)
      .filter((peer) => peerDependenciesMeta?.[peer]?.optional !== true)
      .map((peer) => ({ folder, dependency, peer }));
  }),
);

it('a published package depends on the peers that its dependencies need', () => {
  expect(needed.filter(({ folder, peer }) => manifestIn(folder).dependencies?.[peer] === undefined)).toEqual([]);
});

it('the root has them too, since it bundles the commands', () => {
  const { dependencies, devDependencies } = manifestIn('.');
  const installed = { ...dependencies, ...devDependencies };
  expect(needed.filter(({ peer }) => !(peer in installed))).toEqual([]);
});
