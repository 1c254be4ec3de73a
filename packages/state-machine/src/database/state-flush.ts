/**
 * Writes the changes since the last flush, and the applied index, as one synced batch. A large batch is assembled in
 * pieces, over many turns of the event loop, and still written atomically. Flushes run one at a time.
 */
import { promisify } from 'node:util';
import type { SnapshotMeta } from '@understudy/raft-core';
import type { StoreWrite } from '@understudy/store';
import { nextTurn, writeBatch } from '../store/store-calls.js';
import { APPLIED_KEY, encodeAppliedRecord } from './applied-record.js';
import type { StateDatabase } from './state-database.js';

/** Records that are collected, copied or released in one turn: a few milliseconds. */
const RECORDS_A_TURN = 2000;

export interface Flushed {
  readonly durable: SnapshotMeta;
  /** For the saved index. */
  readonly dropList: Uint8Array | null;
  /** Since the call. */
  readonly tookMs: number;
}

/** `at` is the last applied entry at the moment of the call. */
export async function flushDatabase(database: StateDatabase, at: SnapshotMeta): Promise<Flushed> {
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
  const first = versions.next(RECORDS_A_TURN);
  const second = versions.next(RECORDS_A_TURN);
  if (second.length === 0) await writeBatch(store, first.concat(rest()), true);
  else {
    const batch = store.startBatch();
    batch.add(first);
    for (let piece = second; piece.length > 0; piece = versions.next(RECORDS_A_TURN)) {
      await nextTurn();
      batch.add(piece);
    }
    batch.add(rest());
    await promisify(batch.write).call(batch, { sync: true });
  }
  while (!mvcc.flushed(RECORDS_A_TURN)) await nextTurn();
  return { durable: at, dropList: versions.dropList(), tookMs: performance.now() - beganMs };
}
