/**
 * One damaged block makes LevelDB refuse a whole store, or skip the intact batches beside it. The reader of damaged
 * stores finds those records, and a new LevelDB takes them. Whether they are a whole log is for the scan to say.
 */
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { DamagedStore, Disk, Store, StoreWrite } from '@understudy/store';
import { toWalError } from '../contracts/wal-error.js';
import { decodeIdentity } from '../records/identity.js';
import { IDENTITY_KEY, INSTALL_KEY, indexOfKey, SNAPSHOT_KEY, STATE_KEY } from '../records/keys.js';
import { decodeState } from '../records/log-state.js';
import { readEntry } from '../records/record.js';
import { decodeInstall, decodeSnapshot } from '../records/snapshot-record.js';
import { REBUILT_STORE_DIRECTORY, STORE_DIRECTORY } from './layout.js';

/** The suffix of preserved LevelDB log files, which `readDamagedStore` also reads. */
const KEPT = '.kept.log';

const NAMED_RECORDS = [
  [STATE_KEY, decodeState],
  [SNAPSHOT_KEY, decodeSnapshot],
  [INSTALL_KEY, decodeInstall],
  [IDENTITY_KEY, decodeIdentity],
] as const;

/** LevelDB deletes its own log when it opens, with the batches that it has skipped. So a faulty one gets a second name. */
export async function keepLevelLogs(disk: Disk, path: string): Promise<void> {
  for (const name of (await disk.list(path)).filter((file) => /^\d+\.log$/.test(file))) {
    // A start must also work on a volume that is full, or has no hard links.
    await disk.link?.(join(path, name), join(path, name.replace('.log', KEPT))).catch(() => undefined);
  }
}

/** Deletes the files that `keepLevelLogs` preserved. The log must be loaded. */
export async function dropKeptLogs(disk: Disk, path: string): Promise<void> {
  if (disk.readDamagedStore === undefined) return;
  for (const name of await disk.list(path)) if (name.endsWith(KEPT)) await disk.remove(join(path, name));
}

/**
 * Replaces the LevelDB of `directory` by a copy of its intact records, if `accepts` that copy and the disk has space for
 * it. The original is set aside. False if nothing was changed.
 */
export async function rebuildLevel(
  disk: Disk,
  directory: string,
  accepts: (copy: Store) => Promise<boolean>,
): Promise<boolean> {
  if (disk.readDamagedStore === undefined) return false;
  const [path, rebuilt] = [join(directory, STORE_DIRECTORY), join(directory, REBUILT_STORE_DIRECTORY)];
  const release = await disk.lockStore(path);
  try {
    const source = await disk.readDamagedStore(path);
    const build = async (): Promise<boolean> => {
      await disk.remove(rebuilt);
      const copy = await disk.openStore(rebuilt, { compression: false });
      return copyIntact(source, copy)
        .then(() => accepts(copy))
        .finally(() => promisify(copy.close).call(copy));
    };
    const isAccepted = await build().catch((error: unknown) => {
      if (toWalError(error, `rebuild ${path}`).code === 'full') return false;
      throw error;
    });
    if (isAccepted) await setAside(disk, path, release).then(() => disk.rename(rebuilt, path));
    else await disk.remove(rebuilt);
    return isAccepted;
  } finally {
    await release();
  }
}

/** Whether a crash came between the two renames of a rebuild: the copy is complete, and has the log. */
export async function isRebuildPending(disk: Disk, directory: string): Promise<boolean> {
  if (disk.readDamagedStore === undefined) return false;
  const names = await disk.list(directory);
  return names.includes(REBUILT_STORE_DIRECTORY) && !names.includes(STORE_DIRECTORY);
}

/** Renames a damaged store for later analysis, and deletes the one kept before. The caller holds its lock. */
export async function setAside(disk: Disk, path: string, release: () => Promise<void>): Promise<void> {
  await disk.remove(`${path}.damaged`);
  // Windows renames no folder with an open file: neither with this lock, nor if another process takes it meanwhile.
  if (process.platform === 'win32') await release();
  await disk.rename(path, `${path}.damaged`);
}

async function copyIntact(source: DamagedStore, target: Store): Promise<void> {
  for (let from = Uint8Array.of(0); ;) {
    const page = await source.read(from);
    const last = page.at(-1);
    if (last === undefined) return;
    const puts = page.flatMap(({ key, writes }): StoreWrite[] => {
      const value = writes.find((write) => write.value === null || isIntact(key, write.value))?.value;
      return value == null ? [] : [{ type: 'put', key, value }];
    });
    await promisify(target.batch).call(target, puts, { sync: true });
    from = Buffer.concat([last.key, Uint8Array.of(0)]);
  }
}

function isIntact(key: Uint8Array, value: Uint8Array): boolean {
  const index = indexOfKey(key);
  if (index !== null) return readEntry(index, value).ok;
  return NAMED_RECORDS.some(([named, decode]) => Buffer.compare(key, named) === 0 && decode(value).ok);
}
