/** The released commits, from the history of this repository: their sources, and their servers. */
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { cacheFolder } from './cache-folder.js';
import { reportLack } from './lacks.js';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const PNPM = join(ROOT, 'node_modules', '.bin', 'pnpm');
const run = promisify(execFile);

export interface Release {
  /** Of its data directories and of its clusters. */
  readonly version: number;
  readonly commit: string;
}

/** The only release that runs beside this code. */
export const LAST_RELEASE: Release = { version: 5, commit: 'ea9318a7' };

/** Oldest first. */
export const RELEASES: readonly Release[] = [
  { version: 1, commit: '11490d5' },
  { version: 2, commit: 'bb635334' },
  { version: 3, commit: '2c68805a' },
  { version: 4, commit: 'c1fa51d8' },
  { version: 5, commit: 'c6022d32' },
  { version: 5, commit: '8026985c' },
  { version: 5, commit: '8ff52d69' },
  { version: 5, commit: 'de063485' },
  LAST_RELEASE,
];

/** The release that introduced the version. */
export function releaseOf(version: number): Release {
  const release = RELEASES.find((one) => one.version === version);
  if (release === undefined) throw new RangeError(`no release has version ${version}`);
  return release;
}

/** For `skipIf`: true if git or a released commit is missing, as in a shallow clone. */
export function lacksReleases(): boolean {
  const has = ({ commit }: Release): boolean =>
    spawnSync('git', ['cat-file', '-e', commit], { cwd: ROOT }).status === 0;
  if (RELEASES.every(has)) return false;
  reportLack('what needs the released commits; "git fetch --unshallow" brings them');
  return true;
}

/** Replaces `folder` with the files of the release. */
export async function unpackRelease({ commit }: Release, folder: string): Promise<void> {
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  const archive = join(folder, 'release.tar');
  await run('git', ['archive', `--output=${archive}`, commit], { cwd: ROOT });
  await run('tar', ['-xf', archive], { cwd: folder });
  await rm(archive);
}

/** Resolves to the executable of its server, which is installed and built as that release has it, once. */
export async function releasedServer(release: Release): Promise<string> {
  const folder = join(cacheFolder('releases'), release.commit);
  const built = join(folder, 'built');
  if (!existsSync(built)) {
    await unpackRelease(release, folder);
    const pnpm = (...args: string[]) => run(PNPM, args, { cwd: folder });
    await pnpm('install', '--frozen-lockfile');
    // Before there was one recipe for the bundles, tsup made the server's.
    const hasRecipe = existsSync(join(folder, 'tools', 'npm-scripts', 'bundle', 'recipe.mjs'));
    if (hasRecipe) await pnpm('exec', 'node', 'tools/npm-scripts/bundle-commands.mjs', 'server');
    else await pnpm('--filter-prod', '@understudy/server...', 'exec', 'tsup', '--no-dts');
    await writeFile(built, '');
  }
  return join(folder, 'apps', 'server', 'bin', 'understudy.js');
}

/** Resolves to the URL of the main module of one of its packages, which is built once. */
export async function releasedPackage(release: Release, name: string): Promise<string> {
  await releasedServer(release);
  const cwd = join(cacheFolder('releases'), release.commit);
  const built = join(cwd, `built-${name}`);
  if (!existsSync(built)) {
    await run(PNPM, ['--filter-prod', `@understudy/${name}...`, 'run', codeScriptIn(cwd, name)], { cwd });
    await writeFile(built, '');
  }
  return pathToFileURL(join(cwd, 'packages', name, 'dist', 'index.js')).href;
}

/** The script that builds a package's code without its declarations. */
function codeScriptIn(release: string, name: string): string {
  const { scripts } = JSON.parse(readFileSync(join(release, 'packages', name, 'package.json'), 'utf8'));
  return 'bundle' in scripts ? 'bundle' : 'build';
}
