/**
 * Moves a log from LevelDB to segments. The copy is complete and on the disk before it
 * gets its name; then LevelDB's state record is deleted, which makes the segments the log. After a crash at any moment,
 * one of the two is whole, and the next start knows which.
 */
import { join } from 'node:path';
import type { Disk, Store, StoreRange, StoreWrite } from '@understudy/store';
import { done } from '../contracts/done.js';
import type { LogStore } from '../contracts/log-store.js';
import { toWalError } from '../contracts/wal-error.js';
import { ENTRIES_END, entryKey, IDENTITY_KEY, INSTALL_KEY, SNAPSHOT_KEY, STATE_KEY } from '../records/keys.js';
import { openSegments } from '../segments/open-segments.js';
import { emptyFormerLog } from './former-log.js';
import { SEGMENTS_DIRECTORY } from './layout.js';

const STEP_RECORDS = 512;

export interface MoveRecordsDeps {
  readonly disk: Disk;
  readonly defer: (task: () => void) => void;
  /** Open, with the log. It stays open as the lock of the segments. */
  readonly level: Store;
}

export interface MoveRecordsOptions {
  readonly directory: string;
  readonly firstIndex: number;
  readonly newMark: string;
}

/** The store with the log from now on: `level` if the disk has no room for a copy. */
export async function moveRecords(deps: MoveRecordsDeps, options: MoveRecordsOptions): Promise<LogStore> {
  const { disk, defer, level } = deps;
  const { directory, firstIndex, newMark } = options;
  const folder = join(directory, SEGMENTS_DIRECTORY);
  const building = `${folder}.new`;
  // The log is in LevelDB, so both are left of an interrupted move.
  for (const left of [building, folder]) await disk.remove(left);
  try {
    await copyRecords(level, await openSegments({ disk, defer }, { folder: building, newMark }), firstIndex);
  } catch (error) {
    await disk.remove(building);
    if (toWalError(error, `move ${directory}`).code === 'full') return level;
    throw error;
  }
  await disk.rename(building, folder);
  await emptyFormerLog(level);
  return openSegments({ disk, defer, lock: level }, { folder, newMark });
}

/** Closes the copy, whatever happens. */
async function copyRecords(level: Store, copy: LogStore, firstIndex: number): Promise<void> {
  try {
    await copyEntries(level, copy, { gte: entryKey(firstIndex), lt: ENTRIES_END });
    await copyOthers(level, copy);
  } finally {
    await done((then) => copy.close(then));
  }
}

async function copyOthers(level: Store, copy: LogStore): Promise<void> {
  const others = [IDENTITY_KEY, SNAPSHOT_KEY, INSTALL_KEY, STATE_KEY].flatMap((key): StoreWrite[] => {
    const value = level.getSync(key);
    return value === undefined ? [] : [{ type: 'put', key, value }];
  });
  await done((then) => copy.batch(others, { sync: true }, then));
}

async function copyEntries(from: Store, to: LogStore, range: StoreRange): Promise<void> {
  const cursor = from.cursor(range);
  try {
    for (;;) {
      const writes = await new Promise<StoreWrite[]>((resolve, reject) => {
        cursor.next(STEP_RECORDS, (error, records) => {
          if (error === null) resolve(records.map((record) => ({ type: 'put', ...record })));
          else reject(error);
        });
      });
      if (writes.length === 0) return;
      await done((then) => to.batch(writes, { sync: true }, then));
    }
  } finally {
    cursor.close();
  }
}
