/**
 * Makes the directory of a surviving member a new cluster of one, while no process runs on it. Or reports what that
 * would keep and lose, by trying it on a copy. In place of a data directory, each function takes one of its archives.
 */

import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  type DataDirectory,
  dataDirectoryOf,
  type ForcedCluster,
  forceNewCluster,
  isRemovedAtEnd,
  newClusterId,
  ownerOfArchive,
  partsOf,
  recordRecovery,
  withNewMemberId,
} from '@understudy/cluster/internal';
import { RaftNode, type Transport } from '@understudy/raft-node';
import type { Losses } from '@understudy/state-machine';
import { readAppliedEntry } from '@understudy/state-machine/internal';
import { makeScratchDirectory, systemDisk } from '@understudy/store';
import { WalLevel } from '@understudy/wal-level';
import { copyMember, offerArchives, restoreArchive } from './archived-member.js';
import { bumpRevision } from './bump-revision.js';
import { checkLog } from './check-log.js';
import { ConfigError } from './config-error.js';
import { findStoppedMember, replaceMember } from './data-directory.js';
import { ORIGINALS, openSurvivorState, type RecoveryMode, type SurvivorState } from './survivor-state.js';

export interface Survivor extends ForcedCluster {
  /** The revision of the keys after all entries of the log are applied. */
  readonly revision: number;
  /** A description of the damage to the log; null if there is none. */
  readonly damage: string | null;
  /** The last index that this member has acknowledged. Entries between `lastIndex` and this one are lost. */
  readonly acknowledgedIndex: number;
  /** Set if a salvage loses records. `originals` is the folder in which it keeps the damaged state. */
  readonly salvage?: Losses & { readonly originals: string };
}

export interface RecoveryOptions {
  readonly mode: RecoveryMode;
  /** Added to the revision; if it is not 0, the history is compacted. Default 0. */
  readonly bumpRevision?: number | undefined;
  /** What an operator has agreed to. `recover` refuses a log that no longer ends there. */
  readonly inspected?: Pick<Survivor, 'lastIndex' | 'lastTerm'>;
}

/**
 * Reports the result that `recoverSurvivor` would have, except the new ids. The directory is only read.
 * Needs space for a copy in the system's temporary directory. Rejects with ConfigError, or WalError `locked`, `io`.
 */
export async function inspectSurvivor(dataDir: string): Promise<Survivor> {
  return (await inspectRecovery(dataDir, { mode: 'exact' })).survivor;
}

/** Like `inspectSurvivor`, for `salvageSurvivor`. */
export async function inspectSalvage(dataDir: string): Promise<Survivor> {
  return (await inspectRecovery(dataDir, { mode: 'salvage' })).survivor;
}

/** Like `inspectSurvivor`, for `recover`. The survivor's own revision is the one before the bump. */
export async function inspectRecovery(
  dataDir: string,
  { mode, bumpRevision: bump = 0 }: RecoveryOptions,
): Promise<{ survivor: Survivor; raisedRevision: number }> {
  const owner = ownerOfArchive(dataDir);
  const { member } = owner === null ? await findStoppedMember(dataDir) : partsOf(dataDir);
  if (owner === null) await offerArchives(dataDir);
  const { report } = await checkLog(member);
  if (report.verdict === 'new') throw new ConfigError(`${dataDir} has no log of a member`);
  if (report.identityFault !== null) {
    throw new ConfigError(`it is not known which member the log in ${dataDir} is of: ${report.identityFault}`);
  }
  const scratch = await makeScratchDirectory('understudy-recover');
  try {
    const copy = dataDirectoryOf(scratch.path);
    await copyMember(member, copy.member);
    const { forced, revision, raisedRevision, losses } = await withSurvivor(copy, mode, async (log, opened) => {
      const outcome = await forceNewCluster(log, opened.state);
      return { forced: outcome, ...(await replay(log, opened, bump)) };
    });
    const { damage, acknowledged, recovery } = report;
    const survivor = {
      ...forced,
      memberId: report.identity?.memberId ?? forced.memberId,
      revision,
      ...(losses && { salvage: { ...losses, originals: join(dataDirectoryOf(owner ?? dataDir).member, ORIGINALS) } }),
      damage: damage === null ? null : `${damage.what} ${damage.where}: ${damage.detail}`,
      acknowledgedIndex: Math.max(forced.lastIndex, acknowledged?.lastIndex ?? 0, recovery?.highWaterIndex ?? 0),
    };
    return { survivor, raisedRevision };
  } finally {
    await scratch.remove();
  }
}

/**
 * Makes the directory a cluster of one, or leaves it unchanged. Rejects with ConfigError if its state cannot be
 * repaired, StoreError `locked`, WalError `io`.
 */
export function recoverSurvivor(dataDir: string): Promise<ForcedCluster> {
  return recover(dataDir, { mode: 'exact' });
}

/** Like `recoverSurvivor`, but keeps the intact records of a state that cannot be repaired, and gives up the others. */
export function salvageSurvivor(dataDir: string): Promise<ForcedCluster> {
  return recover(dataDir, { mode: 'salvage' });
}

/** `recoverSurvivor` or `salvageSurvivor`, with options. */
export function recover(dataDir: string, options: RecoveryOptions): Promise<ForcedCluster> {
  const { mode, bumpRevision: bump = 0, inspected } = options;
  const change = (copy: DataDirectory): Promise<ForcedCluster> =>
    withSurvivor(copy, mode, async (log, opened) => {
      const { state } = opened;
      const forced = await forceNewCluster(log, state);
      if (inspected && (inspected.lastIndex !== forced.lastIndex || inspected.lastTerm !== forced.lastTerm)) {
        throw new ConfigError(`the member in ${dataDir} has run since it was inspected; nothing was changed`);
      }
      const own = state.members.get(forced.memberId);
      await recordRecovery(copy.member, forced, own?.peerUrls ?? []);
      if (opened.salvaged !== null || own === undefined || bump > 0) await replay(log, opened, bump);
      else await state.close().then(() => promisify(log.close).call(log));
      return forced;
    });
  const owner = ownerOfArchive(dataDir);
  return owner === null ? replaceMember(dataDir, change) : restoreArchive(dataDir, owner, change);
}

/** `work` must close log and state. If it rejects, they are closed here. */
async function withSurvivor<T>(
  directory: DataDirectory,
  mode: RecoveryMode,
  work: (log: WalLevel, opened: SurvivorState) => Promise<T>,
): Promise<T> {
  const applied = await readAppliedEntry(systemDisk, directory.state);
  let log = await WalLevel.open({ directory: directory.wal }, { applied, recover: true, newClusterId: newClusterId() });
  try {
    const opened = await openSurvivorState(directory, log, mode);
    try {
      if (await isRemovedAtEnd(log, opened.state))
        log = await withNewMemberId(log, directory.wal, opened.state.durable);
      return await work(log, opened);
    } catch (error) {
      await opened.state.close();
      throw error;
    }
  } catch (error) {
    await new Promise<void>((resolve) => log.close(() => resolve()));
    throw error;
  }
}

/** For an election with one voter, and for applying all entries. */
const REPLAY_TIMEOUT_MS = 120_000;

const NO_PEERS: Transport = {
  start: () => undefined,
  setPeers: () => undefined,
  send: () => 'unknown-peer',
  sendSnapshot: () => Promise.reject(new Error('there is no peer to send to')),
  peerStatus: () => null,
  stop: () => Promise.resolve(),
};

/** Runs the member without a network until it has applied everything, then salvages and bumps. Closes log and state. */
async function replay(
  log: WalLevel,
  { state, salvaged }: SurvivorState,
  bump: number,
): Promise<{ revision: number; raisedRevision: number; losses: Losses | undefined }> {
  const id = log.identity.memberId;
  const node = await RaftNode.start({ log, transport: NO_PEERS, stateMachine: state }, { id });
  try {
    await new Promise<void>((resolve, reject) => {
      node.on('fatal', reject);
      node.on('leader-change', () => {
        if (node.leader !== 0) resolve();
      });
      if (node.leader !== 0) resolve();
    });
    await node.readBarrier({ timeoutMs: REPLAY_TIMEOUT_MS });
    const losses = await salvaged?.finish(state);
    const { revision } = state.mvcc;
    await bumpRevision(log, state, bump);
    return { revision, raisedRevision: state.mvcc.revision, losses };
  } finally {
    await node.stop();
  }
}
