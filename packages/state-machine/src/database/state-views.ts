/**
 * Views of the state as of the last flush: a snapshot for a peer, and the records of the key-value state for a snapshot
 * file. They must be opened in the turn in which the flush ends. Each holds disk space until it is closed or expires.
 */
import type { RecordsSum } from '@understudy/mvcc';
import type { SnapshotMeta } from '@understudy/raft-core';
import type { StateSnapshot } from '@understudy/raft-node';
import type { StoreRecord } from '@understudy/store';
import { batchesOf } from '../store/store-calls.js';
import { contentChecks } from './content-check.js';
import { ExpiringView } from './expiring-view.js';
import { encodeRecords } from './snapshot-stream.js';
import type { StateDatabase } from './state-database.js';
import { type AwaitRepair, verifiedView } from './verified-view.js';

/** The content of a snapshot file. */
export interface StateExport {
  readonly index: number;
  readonly term: number;
  readonly revision: number;
  readonly sum: RecordsSum;
  /** Estimated size of all batches, in bytes. */
  readonly sizeHint: number;
  batches(): AsyncIterable<readonly StoreRecord[]>;
  close(): void;
}

const EXPORT_RECORDS = 512;

/** `meta` is the result of the flush. */
export function snapshotOf(database: StateDatabase, meta: SnapshotMeta, repaired: AwaitRepair): StateSnapshot {
  const { mvcc } = database;
  const view = new ExpiringView(verifiedView(database, contentChecks(database, meta.index, 'all'), repaired));
  return {
    meta,
    sizeHint: mvcc.stats().bytes,
    chunks: (signal) => encodeRecords(view, signal),
    close: () => view.close(),
  };
}

export function exportOf(database: StateDatabase, { index, term }: SnapshotMeta, repaired: AwaitRepair): StateExport {
  const { mvcc } = database;
  const [range] = mvcc.recordRanges(1);
  const view = new ExpiringView(verifiedView(database, contentChecks(database, index, 'key-value-state'), repaired));
  return {
    index,
    term,
    revision: mvcc.flushedRevision,
    sum: mvcc.recordsSum,
    sizeHint: mvcc.stats().bytes,
    batches: () => batchesOf(view.cursor(range ?? {}), EXPORT_RECORDS),
    close: () => view.close(),
  };
}
