/** Packs published packages of the workspace, with those that they depend on. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { manifestOf } from '../bundle/workspace-sources.mjs';
import { runCaptured } from '../src/captured-command.mjs';
import { ROOT } from '../src/root.mjs';
import { toolCommand } from '../src/tool-command.mjs';
import { outputOfFailedTasks } from '../src/turbo-build.mjs';

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly private?: boolean;
  readonly dependencies?: Readonly<Record<string, string>>;
}

export const unscoped = (name: string): string => name.replace(/^@understudy\//, '');

/** The name that npm and pnpm give it. */
export const tarballOf = ({ name, version }: Manifest): string => `understudy-${unscoped(name)}-${version}.tgz`;

export function libraries(): Manifest[] {
  return ['packages', 'apps']
    .flatMap((group) => readdirSync(join(ROOT, group)).map((name) => join(group, name)))
    .filter((folder) => existsSync(join(ROOT, folder, 'package.json')))
    .map((folder): Manifest => manifestOf(folder))
    .filter((manifest) => manifest.private !== true);
}

/** `names` have no scope. Resolves to the paths of the tarballs. */
export async function packLibraries(names: readonly string[], destination: string): Promise<string[]> {
  const all = libraries();
  const needed = new Set(all.filter(({ name }) => names.includes(unscoped(name))));
  for (const { dependencies = {} } of needed) {
    for (const other of all) if (other.name in dependencies) needed.add(other);
  }
  const filters = [...needed].map(({ name }) => `--filter=${name}`);
  const build = toolCommand(ROOT, 'turbo', ['run', 'build', ...filters]);
  await runCaptured('building', ...build, { cwd: ROOT, explain: outputOfFailedTasks });
  const hook = `--config.pnpmfile=${join(import.meta.dirname, 'siblings-as-peers.cjs')}`;
  const pack = ['pack', hook, '--config.ignore-scripts=true', '--pack-destination', destination];
  await runCaptured('packing', ...toolCommand(ROOT, 'pnpm', [...filters, ...pack]), { cwd: ROOT });
  return [...needed].map((manifest) => join(destination, tarballOf(manifest)));
}
