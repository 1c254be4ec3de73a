/** Starts the transport and the node of a member, on its open log and state. */

import { isMember } from '@understudy/raft-core';
import { RaftNode, type RaftNodeOptions, type StateMachine } from '@understudy/raft-node';
import type { WsTransport } from '@understudy/transport-ws';
import type { WalLevel } from '@understudy/wal-level';
import type { MemberPlan } from '../bootstrap/decision.js';
import { dataDirectoryOf } from '../directory/data-directory.js';
import { KnownMembersFile } from '../directory/known-members.js';
import { readRecoveredClusters } from '../directory/recovered-clusters.js';
import type { BootstrapIdentity } from '../peers/bootstrap-identity.js';
import { knownPeers } from '../peers/known-peers.js';
import { encodeConfChangeContext } from '../records/conf-change-context.js';
import { formatId } from '../records/member-id.js';
import type { Incarnation } from '../records/member-record.js';
import { type ClusterReport, isLearner } from '../records/member-view.js';
import { libraryLogger } from '../runtime/logger.js';
import { refuseChange } from '../tables/conf-changes.js';
import { hasLeft } from '../tables/has-left.js';
import type { MemberState } from '../tables/member-state.js';
import { clusterReport } from '../tables/member-state.js';
import type { OwnAddress } from './identity/own-address.js';
import type { LocalMachine } from './local-machine.js';
import type { AnyNode } from './local-member.js';
import type { OpenedLog } from './member-log.js';
import { openMemberTransport, type TransportSettings, type TransportSource } from './member-transport.js';
import { MembershipWatch } from './membership-watch.js';

export interface ClusterMember<State extends MemberState = MemberState, Node extends AnyNode = AnyNode> {
  readonly id: number;
  readonly clusterId: number;
  /** See `ClusterReport`. */
  readonly recoveredClusterIds?: readonly string[];
  readonly directoryId: string;
  readonly life: Incarnation;
  readonly founding: BootstrapIdentity;
  readonly node: Node;
  readonly state: State;
  readonly log: WalLevel;
  readonly transport: WsTransport;
  /** The members that are refused because they run 0.1.0. */
  readonly firstReleasePeers: ReadonlySet<number>;
  readonly knownFile: KnownMembersFile;
  /** Whether it is a learner. Until its state has its own addition, the report with which it started decides. */
  hasLearnerRole(): boolean;
  /** The other members, also while there is no state that lists them. */
  peerIds(): number[];
  /** Connects a removed member to those that are members by now. */
  meet(contacts: MemberPlan['contacts']): void;
  /** Also dials these members at these URLs, until the next call. */
  foundAt(urls: ReadonlyMap<number, string>): void;
  /** `handler` answers calls that other members send to the leader. They fail until it is set. */
  setPeerCallHandler(handler: PeerCallHandler): void;
}

type PeerCallHandler = (body: Uint8Array, from: number) => Promise<Uint8Array>;

export type HostState = MemberState & StateMachine<unknown, unknown>;

export interface NodeSettings extends TransportSettings {
  readonly nodeOptions: Omit<RaftNodeOptions, 'id' | 'bootstrap' | 'validateConfChange' | 'onPeerCall'>;
}

interface MemberParts<State> extends OpenedLog, Pick<TransportSource, 'onRejected'> {
  readonly state: State;
  readonly address: OwnAddress;
  /** The member has found a successor of its cluster, and must end with this error. */
  readonly onReplaced: (error: Error) => void;
}

/** Takes over log and state, unless it rejects. */
export async function startMember<State extends HostState>(
  machine: LocalMachine,
  settings: NodeSettings,
  parts: MemberParts<State>,
): Promise<ClusterMember<State>> {
  const { logger, disk, options } = machine;
  const { log, plan, state, address, successorCheck } = parts;
  const { memberId: id, clusterId, formerClusterId, directoryId } = log.identity;
  const folder = dataDirectoryOf(options.dataDir).member;
  const recoveredClusterIds = formerClusterId === 0 ? [] : await readRecoveredClusters(folder, disk);
  const { transport, incarnation, bootstrap, firstReleasePeers } = openMemberTransport(machine, settings, {
    ...parts,
    node: () => node,
    configIndex: () => membership.configIndex,
  });
  let answerPeer: PeerCallHandler = () => Promise.reject(new Error('this member is still starting'));
  const node: RaftNode = await RaftNode.start(
    {
      log,
      transport: successorCheck?.guard(transport, parts.onReplaced) ?? transport,
      stateMachine: state,
      logger: libraryLogger(logger),
    },
    {
      ...settings.nodeOptions,
      id,
      onPeerCall: (from, body) => answerPeer(body, from),
      // `SlowLeader` decides that, on several seconds of evidence.
      stalledLeaderHandover: false,
      ...(plan.bootstrap.length > 0 && { bootstrap: { members: bootstrapMembers(plan) } }),
      validateConfChange: (change) => refuseChange(change, state),
    },
  );
  successorCheck?.follow(node);
  const knownFile = new KnownMembersFile(
    folder,
    (err) => logger.warn({ err }, 'could not write the file of known members'),
    disk,
  );
  const membership: MembershipWatch = new MembershipWatch(
    { plan, node, state, knownFile, bootstrap, address },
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
    firstReleasePeers,
    knownFile,
    hasLearnerRole: () =>
      isMember(state.confState, id) || hasLeft(id, state)
        ? isLearner(state.confState, id)
        : plan.contacts.some((contact) => contact.id === id && contact.voter === false),
    peerIds: () => knownPeers(plan, state).flatMap((peer) => (peer.id === id ? [] : peer.id)),
    meet: (contacts) => membership.meet(contacts),
    foundAt: (urls) => membership.foundAt(urls),
    setPeerCallHandler: (handler) => {
      answerPeer = handler;
    },
  };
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
