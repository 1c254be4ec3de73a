/**
 * Views of the state as of the last flush: a snapshot for a peer, and the records of the key-value state for a snapshot
 * file. They must be opened in the turn in which the flush ends. Each holds disk space until it is closed or expires.
 */
import { encodeSnapshot, type RecordsSum, type SnapshotHeader } from '@understudy/mvcc';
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
  /** The values of a batch are valid until the next one is requested. */
  batches(): AsyncIterable<readonly StoreRecord[]>;
  /** The batches as the chunks of a snapshot file. `allocate` supplies their memory; by default, each has its own. */
  file(
    origin: Pick<SnapshotHeader, 'clusterId' | 'memberId'>,
    allocate?: (bytes: number) => Buffer,
  ): AsyncIterable<Uint8Array>;
  close(): void;
}

const EXPORT_RECORDS = 2048;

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
  const position = { index, term, revision: mvcc.flushedRevision, sum: mvcc.recordsSum };
  const batches = () => batchesOf(view.cursor(range ?? {}), EXPORT_RECORDS);
  return {
    ...position,
    sizeHint: mvcc.stats().bytes,
    batches,
    // The view verifies each record and their sum.
    file: (origin, allocate) => encodeSnapshot({ ...origin, ...position }, batches(), allocate),
    close: () => view.close(),
  };
}
