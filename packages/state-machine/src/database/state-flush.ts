/**
 * Writes the changes since the last flush, and the applied index, as one synced batch. A large batch is assembled in
 * pieces, over many turns of the event loop, and still written atomically. Flushes run one at a time.
 */

import { promisify } from 'node:util';
import { type FlushWalk, isDamagedRecord } from '@understudy/mvcc';
import { runInBackground } from '@understudy/protocol/internal';
import type { SnapshotMeta } from '@understudy/raft-core';
import { StoreError, type StoreWrite } from '@understudy/store';
import type { ValueStore } from '../store/value-store.js';
import { APPLIED_KEY, encodeAppliedRecord } from './applied-record.js';
import type { StateDatabase } from './state-database.js';

const RECORDS_PER_STEP = 200;
/** A flush of at most so many records is passed to the store in one call. */
const SMALL_FLUSH_RECORDS = 2000;

export interface Flushed {
  readonly durable: SnapshotMeta;
  /** For the saved index. */
  readonly dropList: Uint8Array | null;
  /** Since the call. */
  readonly tookMs: number;
}

/**
 * `at` is the last applied entry at the moment of the call. If a corrupt store refuses the batch, `replaceStore` says
 * whether another one takes it.
 */
export async function flushDatabase(
  database: StateDatabase,
  at: SnapshotMeta,
  replaceStore = async (): Promise<boolean> => false,
): Promise<Flushed> {
  const beganMs = performance.now();
  const { store, mvcc, members, ladder, standbys, tablesSum } = database;
  // All in this turn: entries that are applied later belong to the next flush.
  const versions = mvcc.beginFlush();
  const tables = members.takeWrites().concat(ladder.takeWrites(), standbys.takeWrites());
  tablesSum.apply(tables);
  const rest = (): readonly StoreWrite[] => {
    const applied = encodeAppliedRecord({ ...at, recordsSum: versions.sum, tablesSum: tablesSum.value() });
    return tables.concat([{ type: 'put', key: APPLIED_KEY, value: applied }]);
  };
  for (;;) {
    try {
      await write(store, versions, rest);
      break;
    } catch (error) {
      if (!isDamagedRecord(error)) throw error;
      if (!(await replaceStore())) throw new StoreError('corrupted', error.message, { cause: error });
      versions.rewind();
    }
  }
  await runInBackground(() => !mvcc.flushed(RECORDS_PER_STEP));
  return { durable: at, dropList: versions.dropList(), tookMs: performance.now() - beganMs };
}

/** The store borrows the records: mvcc keeps them unchanged until `flushed`. */
async function write(store: ValueStore, versions: FlushWalk, rest: () => readonly StoreWrite[]): Promise<void> {
  const first = versions.next(SMALL_FLUSH_RECORDS);
  let piece = versions.next(RECORDS_PER_STEP);
  if (piece.length === 0) return store.writeBorrowed(first.concat(rest()));
  const batch = store.startBorrowedBatch();
  batch.add(first);
  await runInBackground(() => {
    batch.add(piece);
    piece = versions.next(RECORDS_PER_STEP);
    return piece.length > 0;
  });
  batch.add(rest());
  await promisify(batch.write).call(batch, { sync: true });
}
