/**
 * Moves a log from one engine of its directory to the other. The state record in the LevelDB decides which has the log: it
 * is deleted when a copy in segments is complete and durable, and written when a copy in the LevelDB is. So after a crash
 * at any moment, one of the two is whole, and the next start knows which.
 */
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Disk, Store, StoreRecord, StoreWrite } from '@understudy/store';
import { clearDurably, type LogStore, visitRange } from '../contracts/log-store.js';
import { toWalError } from '../contracts/wal-error.js';
import { ENTRIES_END, entryKey, IDENTITY_KEY, INSTALL_KEY, SNAPSHOT_KEY, STATE_KEY } from '../records/keys.js';
import { segmentFile } from '../segments/disk-segments.js';
import { listSegments, openSegments } from '../segments/open-segments.js';
import { SEGMENTS_DIRECTORY, UNUSED_SEGMENTS_DIRECTORY } from './layout.js';
import { leaveOnlyLock } from './which-engine.js';

export interface MoveDeps {
  readonly disk: Disk;
  readonly defer: (task: () => void) => void;
  /** Open, and it stays open. */
  readonly level: Store;
}

export interface MoveOptions {
  readonly directory: string;
  readonly firstIndex: number;
  readonly newMark: string;
}

/** Converts the log to segments and returns them; null if the disk has no space for a copy. */
export async function moveToSegments(deps: MoveDeps, options: MoveOptions): Promise<LogStore | null> {
  const { disk, level } = deps;
  const { directory, firstIndex, newMark } = options;
  const folder = join(directory, SEGMENTS_DIRECTORY);
  const building = join(directory, UNUSED_SEGMENTS_DIRECTORY);
  await removeSegments(disk, directory);
  try {
    const copy = await openSegments(deps, { folder: building, newMark });
    await copyRecords(level, copy, firstIndex).finally(() => promisify(copy.close).call(copy));
  } catch (error) {
    await disk.remove(building);
    if (toWalError(error, `move ${directory}`).code === 'full') return null;
    throw error;
  }
  await disk.rename(building, folder);
  await leaveOnlyLock(level);
  return openSegments(deps, { folder, newMark });
}

/** Converts the log to LevelDB, then closes and deletes the segments. False if the disk has no space for a copy. */
export async function moveToLevel(deps: MoveDeps, segments: LogStore, options: MoveOptions): Promise<boolean> {
  const { disk, level } = deps;
  const { directory, firstIndex } = options;
  if (!(await hasRoomInLevel(disk, join(directory, SEGMENTS_DIRECTORY)))) return false;
  // Without the record of a lock, the next start deletes what an interrupted copy has left.
  await promisify(clearDurably)(level, {});
  await copyRecords(segments, level, firstIndex);
  await promisify(segments.close).call(segments);
  await removeSegments(disk, directory);
  return true;
}

/**
 * Deletes the segments; the log must be in the LevelDB. The directory is renamed before it is deleted, so that no part
 * of it passes for the log.
 */
export async function removeSegments(disk: Disk, directory: string): Promise<void> {
  const unused = join(directory, UNUSED_SEGMENTS_DIRECTORY);
  await disk.remove(unused);
  if (!(await disk.list(directory)).includes(SEGMENTS_DIRECTORY)) return;
  await disk.rename(join(directory, SEGMENTS_DIRECTORY), unused);
  await disk.remove(unused);
}

/** Asked beforehand, since a LevelDB that has filled the disk does not open. It has records twice while it merges tables. */
async function hasRoomInLevel(disk: Disk, folder: string): Promise<boolean> {
  if (disk.freeBytes === undefined) return true;
  let bytes = 0;
  for (const { segment, mark } of await listSegments(disk, folder)) {
    bytes += (await disk.sizeOf?.(join(folder, segmentFile(segment, mark)))) ?? 0;
  }
  return (await disk.freeBytes(folder)) >= 2 * bytes;
}

/** The state record comes last. Each batch is synced, since in LevelDB a sync does not cover earlier ones. */
async function copyRecords(from: LogStore, to: LogStore, firstIndex: number): Promise<void> {
  const put = (records: readonly StoreRecord[], then: (error: Error | null) => void): void => {
    const writes = records.map((record): StoreWrite => ({ type: 'put', ...record }));
    to.batch(writes, { sync: true }, then);
  };
  await promisify(visitRange)(from, { gte: entryKey(firstIndex), lt: ENTRIES_END }, put);
  const others = [IDENTITY_KEY, SNAPSHOT_KEY, INSTALL_KEY, STATE_KEY].flatMap((key) => {
    const value = from.getSync(key);
    return value === undefined ? [] : [{ key, value }];
  });
  await promisify(put)(others);
}
