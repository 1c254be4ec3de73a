/**
 * Fills an empty state database from a snapshot file, for the first members of a new cluster. The keys are those of the
 * file; the members are new. An only member raises the revision here, and several leave that to their first leader.
 */

import { type MemberRecord, MemberTable } from '@understudy/cluster/internal/tables';
import {
  type RevisionRaise,
  raiseRevision,
  readSnapshot,
  recoveredRevision,
  type SnapshotStatus,
} from '@understudy/mvcc';
import type { SnapshotMeta } from '@understudy/raft-core';
import { openLevelStore, type Store, type StoreWrite } from '@understudy/store';
import { BACKUPS_SINCE } from '../commands/backups.js';
import { RESTORED_REVISION_SINCE } from '../commands/restored-revision.js';
import { closeStore, writeBatch } from '../store/store-calls.js';
import { LadderTable } from '../tables/ladder-table.js';
import { RunningTableSum } from '../tables/table-sum.js';
import { APPLIED_KEY, encodeAppliedRecord } from './applied-record.js';
import { MVCC_PREFIX, openStateDatabase } from './state-database.js';

export interface RestoreStateOptions extends RevisionRaise {
  /** False: the hash at the end of the file is not checked. */
  readonly checkHash: boolean;
  readonly inherited?: Inheritance | undefined;
}

/** What a cluster gets from a backup beside the snapshot. With it, the cluster has the version that backups need. */
export interface Inheritance {
  /** The settings of the policy; null if there were none. */
  readonly policy: Readonly<Record<string, unknown>> | null;
  /** The owner of the backups. The cluster may go on under their prefix. */
  readonly restoredFrom: string;
  /** If the snapshot has a raised revision already: that of the restored state, and the raised one. */
  readonly bump?: { readonly from: number; readonly to: number };
}

/** The content of the database other than keys. */
export interface FirstState {
  readonly members: readonly MemberRecord[];
  /** The log begins after this entry. */
  readonly meta: SnapshotMeta;
}

interface RestoredState<First> {
  readonly status: SnapshotStatus;
  readonly revision: number;
  /** The cluster version from which a release can open the state, if the first leader has to raise the revision. */
  readonly pendingSince: number | null;
  readonly first: First;
}

const NO_EVENTS = { onWork: (): void => undefined, onFailure: (): void => undefined };

/**
 * Resolves when the database is durable and checked. Rejects with MvccError if the file is damaged, and with RangeError
 * if the revision cannot be raised as asked.
 */
export async function restoreState<First extends FirstState>(
  directory: string,
  chunks: AsyncIterable<Uint8Array>,
  options: RestoreStateOptions,
  firstState: (status: SnapshotStatus) => First,
): Promise<RestoredState<First>> {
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
  { checkHash, inherited, bumpRevision, highestRevision }: RestoreStateOptions,
  firstState: (status: SnapshotStatus) => First,
): Promise<RestoredState<First>> {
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
  const raise = { bumpRevision, highestRevision };
  // Also if the leader decides: it must not be asked for a revision that is out of range.
  const by = recoveredRevision(status.revision, raise, Date.now()) - status.revision;
  const isPending = by > 0 && first.members.length > 1;
  const raised = by === 0 || isPending ? null : raiseRevision(store, MVCC_PREFIX, status.sum, by);
  const { sum: recordsSum, revision } = raised ?? status;
  const ladder = new LadderTable();
  if (inherited !== undefined)
    inherit(ladder, inherited, { from: inherited.bump?.from ?? status.revision, to: revision });
  if (isPending) {
    ladder.raiseVersion(RESTORED_REVISION_SINCE);
    ladder.setPendingRaise(raise);
  }
  const rows = [...table.takeWrites(), ...ladder.takeWrites()];
  const sum = new RunningTableSum();
  sum.apply(rows);
  const applied = encodeAppliedRecord({ ...first.meta, recordsSum, tablesSum: sum.value() });
  const last: StoreWrite[] = raised === null ? rows : [...rows, raised.write];
  await writeBatch(store, [...last, { type: 'put', key: APPLIED_KEY, value: applied }], true);
  return { status, revision, pendingSince: isPending ? RESTORED_REVISION_SINCE : null, first };
}

function inherit(
  ladder: LadderTable,
  { policy, restoredFrom }: Inheritance,
  bump: Required<Inheritance>['bump'],
): void {
  ladder.raiseVersion(BACKUPS_SINCE);
  ladder.setBackups({ ownerId: null, restoredFrom, bump });
  if (policy !== null) ladder.setPolicy({ version: null, set: policy, reset: [] });
}
