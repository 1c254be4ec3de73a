/** Packs published packages of the workspace, with those that they depend on. */
import { join } from 'node:path';
import { manifestOf, publishedFolders } from '../bundle/workspace-sources.mjs';
import { runCaptured } from '../src/captured-command.mjs';
import { ROOT } from '../src/root.mjs';
import { toolCommand } from '../src/tool-command.mjs';
import { buildWhenNeeded } from '../src/turbo-build.mjs';

/** The build of this package writes the declarations of all. */
const DECLARATIONS = '--filter=@understudy/npm-scripts';

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly dependencies?: Readonly<Record<string, string>>;
}

export const unscoped = (name: string): string => name.replace(/^@understudy\//, '');

/** The name that npm and pnpm give it. */
export const tarballOf = ({ name, version }: Manifest): string => `understudy-${unscoped(name)}-${version}.tgz`;

export function libraries(): Manifest[] {
  return publishedFolders().map(manifestOf);
}

/** `names` have no scope. Resolves to the paths of the tarballs. */
export async function packLibraries(names: readonly string[], destination: string): Promise<string[]> {
  const all = libraries();
  const needed = new Set(all.filter(({ name }) => names.includes(unscoped(name))));
  for (const { dependencies = {} } of needed) {
    for (const other of all) if (other.name in dependencies) needed.add(other);
  }
  const filters = [...needed].map(({ name }) => `--filter=${name}`);
  await buildWhenNeeded(['build', ...filters, DECLARATIONS]);
  const hook = `--config.pnpmfile=${join(import.meta.dirname, 'siblings-as-peers.cjs')}`;
  const pack = ['pack', hook, '--config.ignore-scripts=true', '--pack-destination', destination];
  await runCaptured('packing', ...toolCommand(ROOT, 'pnpm', [...filters, ...pack]), { cwd: ROOT });
  return [...needed].map((manifest) => join(destination, tarballOf(manifest)));
}
