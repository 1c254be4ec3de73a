/**
 * Makes the directory of a surviving member a new cluster of one, while no process runs on it. Or reports what that
 * would keep and lose, by trying it on a copy.
 */

import { constants } from 'node:fs';
import { cp } from 'node:fs/promises';
import { promisify } from 'node:util';
import { RaftNode, type Transport } from '@understudy/raft-node';
import { ReplicatedState, StateDirectory } from '@understudy/state-machine';
import { makeScratchDirectory } from '@understudy/store';
import { inspectLog, WalLevel } from '@understudy/wal-level';
import { ConfigError } from './config-error.js';
import { type DataDirectory, dataDirectoryOf, findStoppedMember } from './data-directory.js';
import { type ForcedCluster, forceNewCluster, newClusterId } from './force-new-cluster.js';
import { writeKnownMembers } from './known-members.js';
import { replaceMember } from './replace-member.js';

export interface Survivor extends ForcedCluster {
  /** The revision of the keys after all entries of the log are applied. */
  readonly revision: number;
  /** A description of the damage to the log; null if there is none. */
  readonly damage: string | null;
  /** The last index that this member has acknowledged. Entries between `lastIndex` and this one are lost. */
  readonly acknowledgedIndex: number;
}

/**
 * Reports the result that `recoverSurvivor` would have, except the id of the new cluster. The directory is only read.
 * Needs room for a copy in the system's temporary directory. Rejects with ConfigError, or WalError `locked`, `io`.
 */
export async function inspectSurvivor(dataDir: string): Promise<Survivor> {
  const { member, wal } = await findStoppedMember(dataDir);
  const report = await inspectLog(wal);
  if (report.verdict === 'new') throw new ConfigError(`${dataDir} has no log of a member`);
  if (report.identityFault !== null) {
    throw new ConfigError(`it is not known which member the log in ${dataDir} is of: ${report.identityFault}`);
  }
  const scratch = await makeScratchDirectory('understudy-recover');
  try {
    const copy = dataDirectoryOf(scratch.path);
    const filter = (path: string): boolean => !/[\\/]LOCK$/.test(path);
    await cp(member, copy.member, { recursive: true, mode: constants.COPYFILE_FICLONE, filter });
    const { forced, revision } = await withSurvivor(copy, async (log, state) => {
      const outcome = await forceNewCluster(log, state);
      return { forced: outcome, revision: await revisionAfter(log, state, outcome.memberId) };
    });
    const { damage, acknowledged, recovery } = report;
    return {
      ...forced,
      revision,
      damage: damage === null ? null : `${damage.what} ${damage.where}: ${damage.detail}`,
      acknowledgedIndex: Math.max(forced.lastIndex, acknowledged?.lastIndex ?? 0, recovery?.highWaterIndex ?? 0),
    };
  } finally {
    await scratch.remove();
  }
}

/**
 * Makes the directory a cluster of one, or leaves it unchanged. Rejects with ConfigError if its state cannot be
 * repaired, StoreError `locked`, WalError `io`.
 */
export function recoverSurvivor(dataDir: string): Promise<ForcedCluster> {
  return replaceMember(dataDir, (copy) =>
    withSurvivor(copy, async (log, state) => {
      const forced = await forceNewCluster(log, state);
      const own = state.members.get(forced.memberId);
      const alone = { id: forced.memberId, peerUrls: own?.peerUrls ?? [], voter: true };
      await writeKnownMembers(copy.member, { self: forced.memberId, members: [alone] });
      await state.close();
      await promisify(log.close).call(log);
      return forced;
    }),
  );
}

/** `work` must close log and state. If it rejects, they are closed here. */
async function withSurvivor<T>(
  directory: DataDirectory,
  work: (log: WalLevel, state: ReplicatedState) => Promise<T>,
): Promise<T> {
  const log = await WalLevel.open({ directory: directory.wal }, { recover: true, newClusterId: newClusterId() });
  try {
    const state = await ReplicatedState.open({
      directory: await StateDirectory.open(directory.state),
      mvccOptions: {},
      onDamage: (damage) => {
        if (log.firstIndex() === 1) return;
        throw new ConfigError(
          `the state is damaged, and the log does not go back far enough to build it again: ${damage}`,
        );
      },
    });
    try {
      if (state.durable.index < log.firstIndex() - 1) {
        throw new ConfigError(`the state ends at ${state.durable.index}, and the log begins at ${log.firstIndex()}`);
      }
      return await work(log, state);
    } catch (error) {
      await state.close();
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

/** Runs the member without a network until it has applied everything. Closes log and state. */
async function revisionAfter(log: WalLevel, state: ReplicatedState, id: number): Promise<number> {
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
    return state.mvcc.revision;
  } finally {
    await node.stop();
  }
}
