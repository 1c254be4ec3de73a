/**
 * Fills an empty state database from a snapshot file, for the first members of a new cluster. The keys are those of the
 * file; the members are new.
 */

import { type MemberRecord, MemberTable } from '@understudy/cluster/internal/tables';
import { raiseRevision, readSnapshot, type SnapshotStatus } from '@understudy/mvcc';
import type { SnapshotMeta } from '@understudy/raft-core';
import { openLevelStore, type Store, type StoreWrite } from '@understudy/store';
import { BACKUPS_SINCE } from '../commands/backups.js';
import { closeStore, writeBatch } from '../store/store-calls.js';
import { LadderTable } from '../tables/ladder-table.js';
import { RunningTableSum } from '../tables/table-sum.js';
import { APPLIED_KEY, encodeAppliedRecord } from './applied-record.js';
import { MVCC_PREFIX, openStateDatabase } from './state-database.js';

export interface RestoreStateOptions {
  /** False: the hash at the end of the file is not checked. */
  readonly checkHash: boolean;
  /** Added to the revision; if it is not 0, the history is compacted. Default 0. */
  readonly bumpRevision?: number;
  readonly inherited?: Inheritance | undefined;
}

/** What a cluster gets from a backup beside the snapshot. With it, the cluster has the version that backups need. */
export interface Inheritance {
  /** The settings of the policy; null if there were none. */
  readonly policy: Readonly<Record<string, unknown>> | null;
  /** The owner of the backups. The cluster may go on under their prefix. */
  readonly restoredFrom: string;
  /** The revision of the restored state, and the raised one that the snapshot has. */
  readonly bump?: { readonly from: number; readonly to: number };
}

/** The content of the database other than keys. */
export interface FirstState {
  readonly members: readonly MemberRecord[];
  /** The log begins after this entry. */
  readonly meta: SnapshotMeta;
}

const NO_EVENTS = { onWork: (): void => undefined, onFailure: (): void => undefined };

/** Resolves when the database is durable and checked. Rejects with MvccError if the file is damaged. */
export async function restoreState<First extends FirstState>(
  directory: string,
  chunks: AsyncIterable<Uint8Array>,
  options: RestoreStateOptions,
  firstState: (status: SnapshotStatus) => First,
): Promise<{ readonly status: SnapshotStatus; readonly revision: number; readonly first: First }> {
  const store = await openLevelStore(directory);
  const restored = await fill(store, chunks, options, firstState).finally(() => closeStore(store));
  // Opening checks every record, and makes earlier unsynced batches durable.
  const checked = await openStateDatabase(directory, {}, NO_EVENTS);
  await closeStore(checked.store);
  return restored;
}

async function fill<First extends FirstState>(
  store: Store,
  chunks: AsyncIterable<Uint8Array>,
  { checkHash, bumpRevision = 0, inherited }: RestoreStateOptions,
  firstState: (status: SnapshotStatus) => First,
): Promise<{ status: SnapshotStatus; revision: number; first: First }> {
  const records: Parameters<typeof readSnapshot>[2] = {
    records: (list) =>
      writeBatch(
        store,
        list.map((record) => ({ type: 'put' as const, ...record })),
        false,
      ),
  };
  const status = await readSnapshot(chunks, MVCC_PREFIX, records, { checkHash });
  const first = firstState(status);
  const table = new MemberTable();
  for (const member of first.members) table.put(member);
  const rows = [...table.takeWrites(), ...(inherited === undefined ? [] : rowsOf(inherited))];
  const sum = new RunningTableSum();
  sum.apply(rows);
  const raised = bumpRevision === 0 ? null : raiseRevision(store, MVCC_PREFIX, status.sum, bumpRevision);
  const { sum: recordsSum, revision } = raised ?? status;
  const applied = encodeAppliedRecord({ ...first.meta, recordsSum, tablesSum: sum.value() });
  const last: StoreWrite[] = raised === null ? rows : [...rows, raised.write];
  await writeBatch(store, [...last, { type: 'put', key: APPLIED_KEY, value: applied }], true);
  return { status, revision, first };
}

function rowsOf({ policy, restoredFrom, bump }: Inheritance): StoreWrite[] {
  const ladder = new LadderTable();
  ladder.raiseVersion(BACKUPS_SINCE);
  ladder.setBackups({ ownerId: null, restoredFrom, ...(bump && { bump }) });
  if (policy !== null) ladder.setPolicy({ version: null, set: policy, reset: [] });
  return ladder.takeWrites();
}
