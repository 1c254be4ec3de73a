/** The last release, from the history of this repository: its sources, its commands and its packages. */
import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { cacheFolder } from './cache-folder.js';
import { exclusively } from './exclusively.js';
import { reportLack } from './lacks.js';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const BUNDLE_COMMANDS = 'tools/npm-scripts/bundle-commands.mjs';
const run = promisify(execFile);

type Pnpm = (...args: string[]) => Promise<unknown>;

export interface Release {
  /** Of its data directories and of its clusters. */
  readonly version: number;
  readonly commit: string;
}

/** The only release that runs beside this code. */
export const LAST_RELEASE: Release = { version: 5, commit: 'ea9318a7' };

/** For `skipIf`: true if git or the commit of the last release is missing, as in a shallow clone. */
export function lacksReleases(): boolean {
  if (spawnSync('git', ['cat-file', '-e', LAST_RELEASE.commit], { cwd: ROOT }).status === 0) return false;
  reportLack('what needs the last release; "git fetch --unshallow" brings it');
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
  await buildOnce(release, 'built', async (pnpm) => {
    await unpackRelease(release, folderOf(release));
    await pnpm('install', '--frozen-lockfile');
    await pnpm('exec', 'node', BUNDLE_COMMANDS, 'server');
  });
  return join(folderOf(release), 'apps', 'server', 'bin', 'understudy.js');
}

/** Resolves to the executable of its `ctl`, which is built once. */
export async function releasedCtl(release: Release): Promise<string> {
  await releasedServer(release);
  await buildOnce(release, 'built-commands', (pnpm) => pnpm('exec', 'node', BUNDLE_COMMANDS, 'root'));
  return join(folderOf(release), 'dist', 'understudyctl.js');
}

/** Resolves to the URL of the main module of one of its packages, which is built once. */
export async function releasedPackage(release: Release, name: string): Promise<string> {
  await releasedServer(release);
  await buildOnce(release, `built-${name}`, (pnpm) => pnpm('--filter-prod', `@understudy/${name}...`, 'run', 'build'));
  return pathToFileURL(join(folderOf(release), 'packages', name, 'dist', 'index.js')).href;
}

function folderOf({ commit }: Release): string {
  return join(cacheFolder('releases'), commit);
}

/** `marker` names the file that shows a finished build. Several test files may ask for the same build at once. */
async function buildOnce(release: Release, marker: string, build: (pnpm: Pnpm) => Promise<unknown>): Promise<void> {
  const cwd = folderOf(release);
  await exclusively(`${cwd}.lock`, async () => {
    if (existsSync(join(cwd, marker))) return;
    await build(async (...args) => run('npx', ['--yes', await packageManagerOf(cwd), ...args], { cwd }));
    await writeFile(join(cwd, marker), '');
  });
}

/** The release of pnpm that a release names, such as `pnpm@10.34.9`. */
async function packageManagerOf(folder: string): Promise<string> {
  return JSON.parse(await readFile(join(folder, 'package.json'), 'utf8')).packageManager;
}
