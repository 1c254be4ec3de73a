/** Opens a replica as a member, if it is one: its log, its state, and then its node. */

import type { WalLevelDeps } from '@understudy/wal-level';
import { readDiskState } from '../bootstrap/probe.js';
import { dataDirectoryOf, finishReplacement, makeDirectory } from '../directory/data-directory.js';
import { StartCheck } from '../member/identity/start-check.js';
import { closeLog, type StartContext } from '../member/member-log.js';
import { type MemberHost, type NoMember, startMember } from '../member/start-member.js';
import { Rejections } from '../peers/rejection.js';
import type { ClusterStateMachine } from '../state/cluster-state-machine.js';
import type { ReplicaState } from '../state/contracts.js';
import { newDecider } from './decide-start.js';
import { type ReplicaMachine, ReplicaMember } from './member-mode.js';
import { openStorage } from './open-storage.js';
import type { ReplicaConfig } from './options.js';

export const MAX_COMMAND_BYTES = 2 * 1024 * 1024;

/** If it rejects, nothing is left open. */
export async function openReplicaMember<State extends ReplicaState>(
  machine: ReplicaMachine<State>,
  { activation, rolledBack }: StartContext,
): Promise<ReplicaMember<State> | NoMember> {
  const { config, disk } = machine;
  const { dataDir } = config;
  const folders = dataDirectoryOf(dataDir);
  await finishReplacement(dataDir, disk);
  await makeDirectory(folders.wal, dataDir, disk);
  const check = await StartCheck.begin(machine);
  const found = await readDiskState(dataDir, disk);
  const decision = activation !== null && !found.hasLog ? activation : await newDecider(config, found)();
  if (decision.kind === 'refuse') throw decision.error;
  if (decision.kind === 'standby') return decision;
  if (decision.kind === 'wait' || decision.kind === 'ask') return { kind: 'wait' };

  let syncs = 0;
  const wal: WalLevelDeps = {
    directory: folders.wal,
    disk,
    onSync: () => {
      syncs += 1;
    },
  };
  const storage = await openStorage(machine, wal, decision.kind === 'reopen' ? null : decision, rolledBack);
  const rejections = new Rejections();
  let mode: ReplicaMember<State> | undefined;
  const onPeerCall = async (from: number, body: Uint8Array): Promise<Uint8Array> => {
    await mode?.updateUrls(from, JSON.parse(Buffer.from(body).toString()).urls);
    return new Uint8Array(0);
  };
  const host: MemberHost = {
    onRejected: rejections.report,
    // The transport authenticates every stream, whichever side has dialled.
    requiresAuthentication: () => false,
    transportOptions: { secret: config.secret },
    nodeOptions: { ...nodeOptions(config), onPeerCall },
  };
  const member = await startMember<ClusterStateMachine<State>, unknown, unknown>(machine, host, {
    ...storage,
    check,
  }).catch(async (error: unknown) => {
    await Promise.allSettled([storage.state.close(), closeLog(storage.log)]);
    throw error;
  });
  if ('kind' in member) return member;
  // The node may have failed before there was a listener.
  if (member.node.failure !== null) {
    await Promise.allSettled([member.node.stop(), member.knownFile.close()]);
    throw member.node.failure;
  }
  mode = new ReplicaMember(machine, { member, rejections, address: check.address, logProgress: () => syncs });
  return mode;
}

function nodeOptions({
  heartbeatIntervalMs,
  electionTimeoutMs,
  snapshotCount,
  catchUpEntries,
}: ReplicaConfig): MemberHost['nodeOptions'] {
  return {
    heartbeatIntervalMs,
    electionTimeoutMs,
    snapshotEntries: snapshotCount,
    keepEntries: catchUpEntries,
    maxProposalBytes: MAX_COMMAND_BYTES + 1,
    applyKeepsData: false,
  };
}
