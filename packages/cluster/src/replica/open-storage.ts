/** Opens the log and the state of a replica, and checks that the two belong together. The log locks the directory. */

import type { SnapshotMeta } from '@understudy/raft-core';
import { WalLevel, type WalLevelDeps } from '@understudy/wal-level';
import type { MemberPlan } from '../bootstrap/decision.js';
import { hasPeers, type LogRepairDeps, openOrRepairLog, refetchLog } from '../directory/damage.js';
import { dataDirectoryOf } from '../directory/data-directory.js';
import { type KnownMembers, readKnownMembers } from '../directory/known-members.js';
import { matchLogAndState } from '../directory/log-and-state.js';
import { closeLog, createLog, type OpenedLog, resumeLog } from '../member/member-log.js';
import { DirectoryError } from '../runtime/errors.js';
import { ClusterStateMachine } from '../state/cluster-state-machine.js';
import type { ReplicaState } from '../state/contracts.js';
import type { ReplicaMachine } from './member-mode.js';
import type { ReplicaConfig } from './options.js';

const NOBODY: KnownMembers = { self: 0, members: [] };

/** With `plan`, it creates the log. If it rejects, nothing is left open. */
export async function openStorage<State extends ReplicaState>(
  machine: ReplicaMachine<State>,
  wal: WalLevelDeps,
  plan: MemberPlan | null,
  rolledBack: string | null,
): Promise<OpenedLog & { readonly state: ClusterStateMachine<State> }> {
  const { config, logger } = machine;
  const { dataDir, disk } = config;
  const repair: LogRepairDeps = {
    logger,
    refuse: (damage) =>
      new DirectoryError(
        `the log in ${dataDir} is damaged, and no quorum of other voters is known to refetch it from: ${damage}. Restore the directory from a copy, or keep what is intact with recoverReplica()`,
      ),
  };
  const created = plan && (await createLog(machine, wal, { engine: 'segments' }, plan));
  const log =
    created?.log ??
    (await openOrRepairLog({
      ...repair,
      open: (options) => WalLevel.open(wal, options),
      readApplied: () => readDurable(config),
      findKnown: async () => (await readKnownMembers(dataDirectoryOf(dataDir).member, disk)) ?? NOBODY,
    }));
  let state: ClusterStateMachine<State> | undefined;
  try {
    const opened = created ?? (await resumeLog(machine, log, rolledBack));
    state = await ClusterStateMachine.open(config.state, dataDirectoryOf(dataDir).state, disk);
    const match = matchLogAndState(log, state.durable);
    if (match.kind === 'log-behind') await refetchLog(repair, opened, state.durable, match.damage);
    // An empty state is replaced by the snapshot of a peer.
    if (match.kind === 'state-behind' && (state.durable.index > 0 || !hasPeers(opened.known)))
      throw stateBehindError(dataDir, match.damage);
    return { ...opened, state };
  } catch (error) {
    await Promise.allSettled([state?.close(), closeLog(log)]);
    throw error;
  }
}

export function stateBehindError(dataDir: string, damage: string): DirectoryError {
  return new DirectoryError(
    `the state in ${dataDir} is damaged or outdated: ${damage}. Restore the directory from a copy. If other members have the data, start this machine with an empty directory`,
  );
}

async function readDurable({ state: factory, dataDir, disk }: ReplicaConfig): Promise<SnapshotMeta> {
  const state = await ClusterStateMachine.open(factory, dataDirectoryOf(dataDir).state, disk);
  await state.close();
  return state.durable;
}
