/**
 * Fills an empty state database from a snapshot file, for the first members of a new cluster. It receives the file as a
 * learner receives a snapshot, and then adds what the file lacks: the members, and a raised revision. An only member
 * raises the revision here, and several leave that to their first leader.
 */

import type { MemberRecord } from '@understudy/cluster/internal/tables';
import { type Damage, type RevisionRaise, recoveredRevision, type SnapshotStatus } from '@understudy/mvcc';
import { damagedSnapshot } from '@understudy/mvcc/internal';
import type { SnapshotMeta } from '@understudy/raft-core';
import { systemDisk } from '@understudy/store';
import { BACKUPS_SINCE } from '../commands/backups.js';
import { RESTORED_REVISION_SINCE } from '../commands/restored-revision.js';
import { closeStore, emptyStoreLog } from '../store/store-calls.js';
import type { LadderTable } from '../tables/ladder-table.js';
import { headroomBytes } from './headroom.js';
import { IndexFolder } from './index-folder.js';
import { INDEXED_RECORDS, isWorthAnIndex } from './index-maintenance.js';
import { receiveSnapshot } from './received-snapshot.js';
import { NOTHING_APPLIED, SnapshotFileDecoder } from './snapshot-file-decoder.js';
import { SnapshotStreamError } from './snapshot-stream.js';
import { StateDamageError, type StateDatabase } from './state-database.js';
import { flushDatabase } from './state-flush.js';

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
  const file = new SnapshotFileDecoder(options.checkHash);
  const { database } = await receiveSnapshot(systemDisk, directory, NOTHING_APPLIED, chunks, {}, NO_EVENTS, file).catch(
    blameFile,
  );
  const { ladder, members, mvcc, store } = database;
  try {
    const { keys, leases } = mvcc.stats();
    const status = { ...file.end(), keys, leases };
    if (mvcc.revision !== status.revision)
      throw damagedSnapshot(`it is of revision ${mvcc.revision}, not ${status.revision}`);
    const first = firstState(status);
    for (const member of first.members) members.put(member);
    raiseRevision(database, options, first.members.length);
    const { inherited } = options;
    if (inherited !== undefined)
      inherit(ladder, inherited, { from: inherited.bump?.from ?? status.revision, to: mvcc.revision });
    await flushDatabase(database, first.meta);
    await saveIndex(database, directory);
    const pendingSince = ladder.pendingRaise === null ? null : RESTORED_REVISION_SINCE;
    return { status, revision: mvcc.revision, pendingSince, first };
  } finally {
    await closeStore(store);
  }
}

function blameFile(error: Error): never {
  if (error instanceof SnapshotStreamError) throw damagedSnapshot(error.message, error);
  if (error instanceof StateDamageError) throw damagedSnapshot(((error.cause ?? error) as Damage).message, error);
  throw error;
}

function raiseRevision(
  { ladder, mvcc }: StateDatabase,
  { bumpRevision, highestRevision }: RevisionRaise,
  members: number,
): void {
  const raise = { bumpRevision, highestRevision };
  // Also if the leader decides: it must not be asked for a revision that is out of range.
  const revision = recoveredRevision(mvcc.revision, raise, Date.now());
  if (revision === mvcc.revision) return;
  if (members > 1) {
    ladder.raiseVersion(RESTORED_REVISION_SINCE);
    ladder.setPendingRaise(raise);
  } else {
    mvcc.copy.raiseRevision(revision);
    mvcc.compact(revision);
  }
}

/** Spares the first start the records, and LevelDB's log. If the disk is too full for that, the start only takes longer. */
async function saveIndex({ mvcc, store }: StateDatabase, directory: string): Promise<void> {
  if (!isWorthAnIndex(mvcc, INDEXED_RECORDS)) return;
  const { bytes, keys } = mvcc.stats();
  const folder = new IndexFolder(systemDisk, directory);
  const saving = folder.save(mvcc, () => Promise.resolve(), headroomBytes(bytes, keys));
  await Promise.allSettled([saving, emptyStoreLog(store)]);
  await folder.close();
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
