/**
 * The folder in which a restore builds a member, until one rename puts it in its place. If the data directory exists,
 * the folder is inside it, since it may be a mounted volume; else it is next to it. The restoring process locks the
 * folder, so that the next restore can delete leftovers of a killed process, and nothing that is in use.
 */
import { randomBytes } from 'node:crypto';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { type DataDirectory, dataDirectoryOf, isUnused } from '@understudy/cluster/internal/directory';
import { lockLevel } from '@understudy/store';
import { finishTree, renameDurably } from '@understudy/store/internal';
import { ConfigError, throwAsConfigError } from './config-error.js';

export interface RestorePlace {
  /** Where the member is built. */
  readonly directory: DataDirectory;
  /** Moves the member to the data directory, durably. Rejects with ConfigError if that is in use by now. */
  publish(): Promise<void>;
  /** Deletes leftovers, and releases the lock. */
  close(): Promise<void>;
}

const MARK = '.restoring-';
const DATA = 'data';
const RANDOM = /^[0-9a-f]{8}$/;
/** A file system has it on a new volume. */
const LOST_AND_FOUND = 'lost+found';

/** Rejects with ConfigError if `dataDir` exists and is not empty. */
export async function openRestorePlace(dataDir: string): Promise<RestorePlace> {
  await removeUnfinished(dataDir);
  const exists = await isEmptyDirectory(dataDir);
  const name = `${MARK}${randomBytes(4).toString('hex')}`;
  const folder = exists ? join(dataDir, name) : `${dataDir}${name}`;
  const path = join(folder, DATA);
  await mkdir(dirname(folder), { recursive: true });
  await mkdir(folder, { mode: 0o700 });
  const release = await lockLevel(folder);
  const directory = dataDirectoryOf(path);
  await mkdir(directory.member, { recursive: true, mode: 0o700 });
  return {
    directory,
    publish: async () => {
      if (!(await isEmptyDirectory(dataDir))) return renameDurably(path, dataDir);
      await finishTree(directory.member, dataDir);
      return renameDurably(directory.member, dataDirectoryOf(dataDir).member);
    },
    close: () => removeLocked(folder, release),
  };
}

/**
 * Throws ConfigError while a restore is building this data directory: a server would start without the data, and take
 * its place.
 */
export async function refuseRunningRestore(dataDir: string): Promise<void> {
  if (!(await isUnused(dataDir).catch(throwAsConfigError))) return;
  for (const folder of await restoreFolders(dataDir)) {
    const release = await lockLevel(folder).catch((cause: Error & { code?: string }) => {
      const detail =
        cause.code === 'locked'
          ? `a restore to ${dataDir} is running; start again when it has finished`
          : `a restore to ${dataDir} may be running (${cause.message}); wait for it, or delete ${folder}`;
      throw ConfigError.forFlag('data-dir', detail, { code: 'in-use', cause });
    });
    await release();
  }
}

/** False if there is nothing of that name. Throws ConfigError if there is something else. */
export async function isEmptyDirectory(dataDir: string): Promise<boolean> {
  const names = await readdir(dataDir).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return null;
    throw dataDirError(`"${dataDir}" cannot be used: ${error.message}`);
  });
  if (names === null) return false;
  const found = names.filter((name) => name !== LOST_AND_FOUND && !isRestoreFolder(name, MARK));
  if (found.length === 0) return true;
  const looksEmpty = found.every((name) => name.startsWith('.'));
  throw dataDirError(`"${dataDir}" exists${looksEmpty ? ` and has hidden files: ${found.join(', ')}` : ''}`);
}

/** The message names the flag without dashes, as etcd's restore does. */
function dataDirError(detail: string): ConfigError {
  return new ConfigError(`data-dir ${detail}`, { option: 'data-dir', detail });
}

function isRestoreFolder(name: string, beginning: string): boolean {
  return name.startsWith(beginning) && RANDOM.test(name.slice(beginning.length));
}

/** The folders of running and killed restores to `dataDir`. A failed listing finds none. */
async function restoreFolders(dataDir: string): Promise<string[]> {
  const within = async (parent: string, beginning: string): Promise<string[]> => {
    const names = await readdir(parent).catch(() => []);
    return names.filter((name) => isRestoreFolder(name, beginning)).map((name) => join(parent, name));
  };
  return [...(await within(dirname(dataDir), `${basename(dataDir)}${MARK}`)), ...(await within(dataDir, MARK))];
}

/** Deletes the folders of restores that no process has locked. */
async function removeUnfinished(dataDir: string): Promise<void> {
  for (const folder of await restoreFolders(dataDir)) {
    const release = await lockLevel(folder).catch((error: { code?: string }) => {
      if (error.code === 'locked') return null;
      throw error;
    });
    if (release !== null) await removeLocked(folder, release);
  }
}

/** The lock file goes last, since Windows does not delete it while it is held. */
async function removeLocked(folder: string, release: () => Promise<void>): Promise<void> {
  await rm(join(folder, DATA), { recursive: true, force: true }).finally(release);
  await rm(folder, { recursive: true, force: true });
}
