/**
 * Takes LevelDB's lock of a directory without opening the store, for programs that read, copy or move a store whose
 * owner must not run. LevelDB has no call for that, so this opens an empty store elsewhere whose lock file is a link to
 * the right one. The system releases the lock when the process ends.
 */
import { symlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { Level } from 'level';
import { toStoreError } from './level-errors.js';
import { LOCK_FILE, refuseOwnLock } from './own-locks.js';
import { makeScratchDirectory } from './scratch-directory.js';

/**
 * Resolves with a function that releases the lock. Rejects with StoreError: `locked` if a process has the store open,
 * this one too; `io`.
 */
export async function lockLevel(directory: string): Promise<() => Promise<void>> {
  const doing = `lock ${directory}`;
  refuseOwnLock(directory, doing);
  const aside = await makeScratchDirectory('understudy-lock');
  try {
    // Without a lock file the store is not locked; an empty one is made, as LevelDB does.
    await writeFile(join(directory, LOCK_FILE), '', { flag: 'a' });
    await symlink(resolve(directory, LOCK_FILE), join(aside.path, LOCK_FILE));
    const level = new Level(aside.path);
    await level.open();
    return async () => {
      await level.close();
      await aside.remove();
    };
  } catch (error) {
    await aside.remove();
    throw toStoreError(error, doing);
  }
}
