/** Starts a member on its open log and state: the last identity check, then transport and node. */

import { RaftNode, type RaftNodeOptions, type StateMachine } from '@understudy/raft-node';
import type { WsTransport } from '@understudy/transport-ws';
import type { WalLevel } from '@understudy/wal-level';
import type { MemberPlan } from '../bootstrap/decision.js';
import { dataDirectoryOf } from '../directory/data-directory.js';
import { KnownMembersFile } from '../directory/known-members.js';
import { readRecoveredClusters } from '../directory/recovered-clusters.js';
import type { BootstrapIdentity } from '../peers/bootstrap-identity.js';
import { explainStandBy } from '../peers/identity-messages.js';
import { knownPeers } from '../peers/known-peers.js';
import { encodeConfChangeContext } from '../records/conf-change-context.js';
import { formatId } from '../records/member-id.js';
import type { Incarnation } from '../records/member-record.js';
import type { ClusterReport } from '../records/member-view.js';
import { libraryLogger } from '../runtime/logger.js';
import { refuseChange } from '../tables/conf-changes.js';
import { hasLeft } from '../tables/has-left.js';
import type { MemberState } from '../tables/member-state.js';
import { clusterReport } from '../tables/member-state.js';
import type { StartCheck } from './identity/start-check.js';
import type { LocalMachine } from './local-machine.js';
import type { AnyNode } from './local-member.js';
import { closeLog, type OpenedLog } from './member-log.js';
import { openMemberTransport, type TransportHost } from './member-transport.js';
import { MembershipWatch } from './membership-watch.js';

export interface ClusterMember<State extends MemberState = MemberState, Node extends AnyNode = AnyNode> {
  readonly id: number;
  readonly clusterId: number;
  /** See `ClusterReport`. */
  readonly recoveredClusterIds?: readonly string[];
  readonly directoryId: string;
  /** This name and the next are released. */
  readonly life: Incarnation;
  readonly founding: BootstrapIdentity;
  readonly node: Node;
  readonly state: State;
  readonly log: WalLevel;
  readonly transport: WsTransport;
  readonly knownFile: KnownMembersFile;
  /** The other members, also while there is no state that lists them. */
  peerIds(): number[];
  /** Connects a removed member to those that are members by now. */
  meet(contacts: MemberPlan['contacts']): void;
  /** Also dials these members at these URLs, until the next call. */
  foundAt(urls: ReadonlyMap<number, string>): void;
}

/** What a machine is if it does not start as a member. */
export type NoMember =
  /** There is no log, and this machine is not a member. `cluster` is null if no cluster answers yet. */
  | { readonly kind: 'standby'; readonly cluster: ClusterReport | null }
  /** There is no log, and this machine has to wait for others before a cluster is bootstrapped. */
  | { readonly kind: 'wait' }
  /** Both its own state and another member say that it was removed; or, with `reason`, it runs on a copy. */
  | {
      readonly kind: 'removed';
      readonly cluster: ClusterReport | null;
      readonly memberId: number;
      readonly reason?: string | undefined;
    };

export interface MemberHost extends TransportHost {
  readonly nodeOptions: Omit<RaftNodeOptions, 'id' | 'bootstrap' | 'validateConfChange'>;
}

interface MemberStorage<State> extends OpenedLog {
  readonly state: State;
  readonly check: StartCheck;
}

/** Takes over log and state, unless it rejects. */
export async function startMember<State extends MemberState & StateMachine<Result, Local>, Result, Local>(
  machine: LocalMachine,
  host: MemberHost,
  storage: MemberStorage<State>,
): Promise<ClusterMember<State, RaftNode<Result, Local>> | NoMember> {
  const { logger, disk, options } = machine;
  const { log, plan, state, check } = storage;
  const removal = await findRemoval(storage);
  if (removal !== null) {
    await state.close();
    await closeLog(log);
    return removal;
  }
  const { memberId: id, clusterId, formerClusterId, directoryId } = log.identity;
  const folder = dataDirectoryOf(options.dataDir).member;
  const recoveredClusterIds = formerClusterId === 0 ? [] : await readRecoveredClusters(folder, disk);
  const { transport, incarnation, bootstrap } = openMemberTransport(machine, host, {
    ...storage,
    node: () => node,
    configIndex: () => membership.configIndex,
  });
  const node: RaftNode<Result, Local> = await RaftNode.start(
    { log, transport, stateMachine: state, logger: libraryLogger(logger) },
    {
      ...host.nodeOptions,
      id,
      // `SlowLeader` decides that, on several seconds of evidence.
      stalledLeaderHandover: false,
      ...(plan.bootstrap.length > 0 && { bootstrap: { members: bootstrapMembers(plan) } }),
      validateConfChange: (change) => refuseChange(change, state),
    },
  );
  const knownFile = new KnownMembersFile(
    folder,
    (err) => logger.warn({ err }, 'could not write the file of known members'),
    disk,
  );
  const membership: MembershipWatch = new MembershipWatch(
    { plan, node, state, knownFile, bootstrap, address: check.address },
    options.electionTimeoutMs,
  );
  return {
    id,
    clusterId,
    recoveredClusterIds,
    directoryId,
    life: incarnation,
    founding: bootstrap,
    node,
    state,
    log,
    transport,
    knownFile,
    peerIds: () => knownPeers(plan, state).flatMap((peer) => (peer.id === id ? [] : peer.id)),
    meet: (contacts) => membership.meet(contacts),
    foundAt: (urls) => membership.foundAt(urls),
  };
}

async function findRemoval({
  log,
  plan,
  state,
  check,
  isUnlisted,
}: MemberStorage<MemberState>): Promise<NoMember | null> {
  const { memberId, clusterId } = log.identity;
  // Unless another member confirms the removal, those that stay may still need this vote: see `MemberRejection`.
  if (hasLeft(memberId, state) && isUnlisted) {
    const report = clusterReport(clusterId, state, 0);
    return { kind: 'removed', cluster: report && { ...report, founders: plan.founders ?? {} }, memberId };
  }
  const original = await check.beforeStart(log, state, plan);
  return original ? { kind: 'removed', cluster: original.report, memberId, reason: explainStandBy(original) } : null;
}

function bootstrapMembers(plan: MemberPlan): { id: number; context: Uint8Array }[] {
  return plan.bootstrap.map((record) => ({ id: record.id, context: encodeConfChangeContext({ members: [record] }) }));
}

/** Null until a configuration is applied. */
export function memberReport({
  log,
  state,
  node,
  founding,
  recoveredClusterIds = [],
}: ClusterMember): ClusterReport | null {
  const { clusterId, formerClusterId } = log.identity;
  const report = clusterReport(clusterId, state, node.leader);
  const former = formerClusterId === 0 ? {} : { formerClusterId: formatId(formerClusterId), recoveredClusterIds };
  return report === null ? null : { ...report, founders: founding.founders, ...former };
}
