/** The way out after a majority of the voters is lost for good. */

import { systemDisk } from '@understudy/store';
import { WalLevel } from '@understudy/wal-level';
import { hasLog } from '../bootstrap/probe.js';
import { toClusterError } from '../channel/to-cluster-error.js';
import { type DataDirectory, finishReplacement } from '../directory/data-directory.js';
import { forceNewCluster, isRemovedAtEnd, newClusterId } from '../directory/force-new-cluster.js';
import { matchLogAndState } from '../directory/log-and-state.js';
import { withNewMemberId } from '../directory/new-member-id.js';
import { recordRecovery } from '../directory/recovered-clusters.js';
import { replaceMember } from '../directory/replace-member.js';
import { closeLog } from '../member/member-log.js';
import { DirectoryError } from '../runtime/errors.js';
import { ClusterStateMachine } from '../state/cluster-state-machine.js';
import type { MemberState } from '../tables/member-state.js';
import { stateBehindError } from './open-storage.js';
import { type ReplicaOptions, resolveStorage } from './options.js';

export interface Recovery {
  /** The last entry that was kept. Whatever the lost voters committed after it is gone. */
  readonly lastIndex: number;
  /** The last entry that was known to be committed. Later ones are applied too, but may never have been acknowledged. */
  readonly knownCommitted: number;
}

/**
 * Makes a stopped voter or learner the only voter of a new cluster, with everything in its log. Its standbys follow it;
 * the other former members must start with empty directories. It works on a copy of the directory, so if it rejects, with
 * ClusterError, nothing has changed.
 */
export async function recoverReplica(options: Pick<ReplicaOptions, 'directory' | 'state'>): Promise<Recovery> {
  const { dataDir, state: factory } = resolveStorage(options);
  try {
    await finishReplacement(dataDir);
    if (!(await hasLog(dataDir, systemDisk)))
      throw new DirectoryError(`${dataDir} has no log: recover a voter or a learner`);
    return await replaceMember(dataDir, async (copy) => {
      const state = await ClusterStateMachine.open(factory, copy.state);
      await state.close();
      return makeOnlyVoter(dataDir, copy, state);
    });
  } catch (error) {
    throw toClusterError(error);
  }
}

async function makeOnlyVoter(dataDir: string, copy: DataDirectory, state: MemberState): Promise<Recovery> {
  const { durable, members } = state;
  let log = await WalLevel.open(
    { directory: copy.wal },
    { applied: durable, recover: true, newClusterId: newClusterId() },
  );
  try {
    if (log.pendingInstall !== null)
      throw new DirectoryError(`${dataDir} was installing a snapshot: start and stop it once, and then recover it`);
    const match = matchLogAndState(log, durable);
    if (match.kind === 'state-behind') throw stateBehindError(dataDir, match.damage);
    if (await isRemovedAtEnd(log, state)) log = await withNewMemberId(log, copy.wal, durable);
    const forced = await forceNewCluster(log, state);
    await recordRecovery(copy.member, forced, members.get(forced.memberId)?.peerUrls ?? []);
    return { lastIndex: forced.lastIndex, knownCommitted: forced.knownCommitted };
  } finally {
    await closeLog(log);
  }
}
