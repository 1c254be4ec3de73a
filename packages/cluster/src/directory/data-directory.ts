/**
 * The layout of a data directory: the files of the member, archived data of removed members, and the copy that replaces
 * a member atomically.
 */
import assert from 'node:assert';
import { chmod } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { type Disk, systemDisk } from '@understudy/store';
import { formatId } from '../records/member-id.js';
import { DirectoryError } from '../runtime/errors.js';
import { readStandbyInfo, STANDBY_FILE } from './standby-info.js';

export interface DataDirectory {
  /** The folder that contains the other two and the file of known members. */
  readonly member: string;
  /** The Raft log, with the identity and the lock of the directory. */
  readonly wal: string;
  /** The state databases. */
  readonly state: string;
}

const MEMBER = 'member';
/** `removed-NUMBER-MEMBER`. The newest has the highest number. */
const ARCHIVE_NAME = /^removed-(\d{6})-([0-9a-f]{16})$/;

/**
 * Whether the directory has never belonged to a cluster. Other files may be in it, and what a start left that failed.
 */
export async function isUnused(path: string, disk: Disk = systemDisk): Promise<boolean> {
  const names = await namesIn(path, disk);
  if (names.some((name) => name === NEXT || name === FORMER || ARCHIVE_NAME.test(name))) return false;
  if (names.includes(STANDBY_FILE) && (await readStandbyInfo(path, disk).catch(() => null))?.cluster !== null) {
    return false;
  }
  return !(await namesIn(dataDirectoryOf(path).wal, disk)).includes('identity');
}

/** Whether the member has a log or a state. */
export async function hasMemberData(path: string): Promise<boolean> {
  const { wal, state } = dataDirectoryOf(path);
  return (await namesIn(wal, systemDisk)).includes('identity') || (await namesIn(state, systemDisk)).length > 0;
}

/**
 * Empty if there is no such directory. Throws DirectoryError if it cannot be listed, since it may still contain data.
 */
export function namesIn(path: string, disk: Disk): Promise<readonly string[]> {
  return disk.list(path).catch((error: Error) => {
    throw new DirectoryError(`cannot use ${path}: ${error.message}`, { cause: error });
  });
}

/** The paths in a data directory, whether they exist or not. */
export function dataDirectoryOf(path: string): DataDirectory {
  return partsOf(join(path, MEMBER));
}

export function partsOf(member: string): DataDirectory {
  return { member, wal: join(member, 'wal'), state: join(member, 'state') };
}

/** Throws DirectoryError if the directory cannot be made. */
export async function makeDirectory(path: string, shown = path, disk: Disk = systemDisk): Promise<void> {
  try {
    await disk.makeFolder(path, 0o700);
  } catch (error) {
    throw new DirectoryError(`cannot use ${shown}: ${(error as Error).message}`, { cause: error });
  }
}

const BUILDING = 'member.building';
const NEXT = 'member.next';
const FORMER = 'member.former';

/** The folder in which the copy is built. After a crash, the next start deletes it. */
export function copyPath(path: string): string {
  return join(path, BUILDING);
}

/**
 * Commits the copy by a rename: from now on, it is the member. It must be complete and durable, and the member locked.
 */
export async function commitCopy(path: string): Promise<void> {
  assert(
    (await namesIn(copyPath(path), systemDisk)).length > 0,
    `an empty copy must not replace the member in ${path}`,
  );
  await systemDisk.rename(copyPath(path), join(path, NEXT));
}

/**
 * Moves a committed copy, if there is one, to the member's place, and deletes leftovers. The member must be locked. The
 * former member is deleted only when its replacement is in place; throws DirectoryError if that is missing. `release`
 * is the result of `lockMember`; the caller still has to call it.
 */
export async function installCopy(path: string, disk: Disk = systemDisk, release?: () => Promise<void>): Promise<void> {
  const [member, next, former] = [join(path, MEMBER), join(path, NEXT), join(path, FORMER)];
  const names = await namesIn(path, disk);
  if (names.includes(NEXT)) {
    if (names.includes(MEMBER)) {
      await disk.remove(former);
      // Windows renames no folder with an open file, and the lock is one.
      if (process.platform === 'win32') await fenceMember(path).then(release);
      await disk.rename(member, former);
    }
    await disk.rename(next, member);
  } else if (names.includes(FORMER) && !names.includes(MEMBER)) {
    throw new DirectoryError(
      `${former} is the only copy of the member's data: rename it to ${member} to use it, or delete it`,
    );
  }
  for (const left of [copyPath(path), former]) await disk.remove(left);
}

/**
 * Keeps every process from opening a member whose replacement is committed, also after its lock is released: LevelDB
 * cannot take a read-only lock file. On Windows `lockMember` can, so an interrupted replacement is still finished.
 */
async function fenceMember(path: string): Promise<void> {
  await chmod(join(dataDirectoryOf(path).wal, 'log', 'LOCK'), 0o400).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error;
  });
}

/** Call it before using the member's files: a process may have been killed while it replaced them. */
export async function finishReplacement(path: string, disk: Disk = systemDisk): Promise<void> {
  const names = await namesIn(path, disk);
  if (![BUILDING, NEXT, FORMER].some((name) => names.includes(name))) return;
  const release = await lockMember(path, disk).catch((error: { code?: string }) => {
    if (error.code === 'locked') return null;
    throw error;
  });
  // The process that has the lock finishes the replacement itself.
  if (release === null) return;
  try {
    await installCopy(path, disk, release);
  } finally {
    await release();
  }
}

/**
 * Locks the member against other processes. Resolves with a function to unlock it. Rejects with StoreError `locked`,
 * `io`.
 */
export async function lockMember(path: string, disk: Disk = systemDisk): Promise<() => Promise<void>> {
  const { wal } = dataDirectoryOf(path);
  const store = join(wal, 'log');
  return (await namesIn(wal, disk)).includes('log') ? disk.lockStore(store) : async () => undefined;
}

/** Renames the data of the member `id`, which must be closed, to a new archive. Resolves with its path. */
export async function setMemberAside(path: string, id: number, disk: Disk = systemDisk): Promise<string> {
  const earlier = await listArchives(path, disk);
  const number = Number(earlier.at(-1)?.number ?? 0) + 1;
  const name = `removed-${String(number).padStart(6, '0')}-${formatId(id)}`;
  assert(id > 0 && ARCHIVE_NAME.test(name), `the data of member ${id} would not be found under the name ${name}`);
  await disk.rename(join(path, MEMBER), join(path, name));
  return join(path, name);
}

/** The member ids of the archives, each with 16 hexadecimal digits. This machine had them earlier. */
export async function formerMemberIds(path: string, disk: Disk = systemDisk): Promise<string[]> {
  return (await listArchives(path, disk)).map(({ id }) => id);
}

/** The data directory that contains this archive; null if the path is not that of an archive. */
export function ownerOfArchive(path: string): string | null {
  const absolute = resolve(path);
  return ARCHIVE_NAME.test(basename(absolute)) ? dirname(absolute) : null;
}

/** Oldest first. */
export async function listArchives(path: string, disk: Disk): Promise<{ name: string; number: string; id: string }[]> {
  const names = [...(await disk.list(path))].sort();
  return names.flatMap((name) => {
    const [, number, id] = ARCHIVE_NAME.exec(name) ?? [];
    return number === undefined || id === undefined ? [] : [{ name, number, id }];
  });
}
