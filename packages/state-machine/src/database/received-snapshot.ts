/**
 * Receives a snapshot from a peer into a database of its own, and checks all of it before it is installed. So damage on
 * the sender's disk is detected while the snapshot can still be refused.
 */
import { createHash } from 'node:crypto';
import type { MvccOptions } from '@understudy/mvcc';
import type { SnapshotMeta } from '@understudy/raft-core';
import type { Disk } from '@understudy/store';
import { closeStore } from '../store/store-calls.js';
import { APPLIED_KEY } from './applied-record.js';
import { ReceivedRecords, type SnapshotDecoder } from './received-records.js';
import { SnapshotStreamError } from './snapshot-stream.js';
import {
  loadStateDatabase,
  MVCC_PREFIX,
  openStateStore,
  type StateDatabase,
  type StateEvents,
} from './state-database.js';

export interface ReceivedSnapshot {
  /** SHA-256 of the applied record, hexadecimal. That record has the sums of all others, which were compared. */
  readonly hash: string;
  readonly database: StateDatabase;
}

/**
 * Resolves when the database is durable. If it rejects, the database is closed. The chunks must not change later.
 * Without a `decoder`, they are the stream of a peer.
 */
export async function receiveSnapshot(
  disk: Disk,
  directory: string,
  meta: SnapshotMeta,
  chunks: AsyncIterable<Uint8Array>,
  options: MvccOptions,
  events: StateEvents,
  decoder?: SnapshotDecoder,
): Promise<ReceivedSnapshot> {
  const store = await openStateStore(disk, directory);
  const records = new ReceivedRecords(store, chunks, decoder);
  try {
    await records.skipTo(MVCC_PREFIX);
    const applied = store.getSync(APPLIED_KEY);
    if (applied === undefined) throw new SnapshotStreamError('snapshot has no applied record');
    const database = await loadStateDatabase(store, directory, options, events, { records });
    const { index, term } = database.durable;
    if (index === meta.index && term === meta.term) {
      return { hash: createHash('sha256').update(applied).digest('hex'), database };
    }
    throw new SnapshotStreamError(
      `snapshot has index ${index} of term ${term}; its sender announced ${meta.index} of ${meta.term}`,
    );
  } catch (error) {
    records.close();
    await closeStore(store);
    throw error;
  }
}
