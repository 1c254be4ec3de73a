/**
 * Locks the data directory of a standby against other processes, as the log does for a member. The lock is that of an
 * empty store, which the system releases when the process ends. If the store is damaged, it is made again. `lockLevel`
 * does not fit here: it would leave a temporary folder behind each time that the process is killed.
 */

import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Disk, type Store, systemDisk } from '@understudy/store';
import { DirectoryError } from '../runtime/errors.js';

export const STANDBY_LOCK = 'standby-lock';

/** Resolves with a function to unlock it. Throws DirectoryError if another process has the lock. */
export async function lockStandby(dataDir: string, disk: Disk = systemDisk): Promise<() => Promise<void>> {
  const store = await open(disk, dataDir, true);
  return () => promisify(store.close).call(store);
}

async function open(disk: Disk, dataDir: string, again: boolean): Promise<Store> {
  const directory = join(dataDir, STANDBY_LOCK);
  try {
    return await disk.openStore(directory);
  } catch (error) {
    const { code } = error as { code?: string };
    if (code === 'locked') {
      throw new DirectoryError(`${dataDir} is in use: another process uses it as a standby`, {
        code: 'in-use',
      });
    }
    if (!again || code !== 'corrupted') throw error;
    // The store has no records. It is deleted only if it is corrupt: after another error, a process may hold its lock.
    await disk.remove(directory);
    return open(disk, dataDir, false);
  }
}
