/** Looks for backups at the URLs of the settings, as a sign that a cluster has existed. */
import { openStore } from '@understudy/backup';
import { listTimelines } from '@understudy/backup/internal';
import type { Config } from '../../config/config.js';
import type { Environment } from '../../environment.js';
import type { BackupFinding } from '../consent.js';
import { isAbsentDirectory } from './backup-directory.js';

/** Never rejects. */
export async function findBackups(
  { openBackupStore = openStore }: Pick<Environment, 'openBackupStore'>,
  { backup, restoreSource }: Pick<Config, 'backup' | 'restoreSource'>,
): Promise<BackupFinding> {
  try {
    for (const { url, keys } of [backup ?? [], restoreSource ?? []].flat()) {
      const store = openBackupStore(url);
      try {
        if (await isAbsentDirectory(store)) continue;
        if ((await listTimelines({ store, keys })).length > 0) return { kind: 'found', url: store.url };
      } finally {
        store.close();
      }
    }
    return { kind: 'none' };
  } catch (error) {
    return { kind: 'unreadable', cause: (error as Error).message };
  }
}
