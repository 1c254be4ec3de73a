/**
 * Takes LevelDB's lock of a directory without opening the store, for programs that read, copy or move a store whose
 * owner must not run. LevelDB has no call for that. The system releases the lock when the process ends.
 */
import { constants, link, open, symlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { Level } from 'level';
import { toStoreError } from './level-errors.js';
import { LOCK_FILE, refuseOwnLock } from './own-locks.js';
import { makeScratchDirectory } from './scratch-directory.js';
import { StoreError } from './store-error.js';

/** libuv's flag for a handle that shares its file with no other, on Windows. Node passes it on. */
const UV_FS_O_EXLOCK = 0x1000_0000;

/**
 * Resolves with a function that releases the lock. Rejects with StoreError: `locked` if a process has the store open,
 * this one too; `io`. Windows refuses to rename or delete the directory until the lock is released.
 */
export async function lockLevel(directory: string): Promise<() => Promise<void>> {
  const doing = `lock ${directory}`;
  refuseOwnLock(directory, doing);
  const lock = process.platform === 'win32' ? lockByHandle : lockByEmptyStore;
  return lock(resolve(directory, LOCK_FILE), doing);
}

/** On Windows, LevelDB's lock is an exclusive handle of the file. */
async function lockByHandle(file: string, doing: string): Promise<() => Promise<void>> {
  try {
    const handle = await open(file, constants.O_RDONLY | constants.O_CREAT | UV_FS_O_EXLOCK);
    return () => handle.close();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EBUSY') throw toStoreError(error, doing);
    throw lockedError(doing, error);
  }
}

/** Elsewhere it is an `fcntl` lock, which Node lacks. So this opens an empty store whose lock file is a link to `file`. */
async function lockByEmptyStore(file: string, doing: string): Promise<() => Promise<void>> {
  const aside = await makeScratchDirectory('understudy-lock');
  const alias = join(aside.path, LOCK_FILE);
  try {
    // Without a lock file the store is not locked; an empty one is made, as LevelDB does.
    await writeFile(file, '', { flag: 'a' });
    // Not every volume has symbolic links, and a hard link cannot leave its volume.
    await symlink(file, alias).catch(() => link(file, alias));
    const level = new Level(aside.path);
    await level.open();
    return async () => {
      await level.close();
      await aside.remove();
    };
  } catch (error) {
    await aside.remove();
    const failure = toStoreError(error, doing);
    // LevelDB's message names the alias, which means nothing to the user.
    throw failure.code === 'locked' ? lockedError(doing, error) : failure;
  }
}

function lockedError(doing: string, cause: unknown): StoreError {
  return new StoreError('locked', `${doing}: a process has it open`, { cause });
}
