/**
 * The cluster as this leader sees it now, for the checks and the planner of `membership`. Only a leader has this data.
 * All times are on the clock of `performance.now()`; times that another machine recorded are converted by their age.
 */
import {
  type ClusterView,
  type MemberFault,
  MemberRole,
  type MemberView,
  type Policy,
  quorumSize,
  type RaisedAlarm,
  type StandbyView,
  trackMember,
} from '@understudy/membership';
import type { PeerProgress, RaftNodeStatus } from '@understudy/raft-node';
import { isFarBehind, ownFault, peerFault } from '../member/health/faults.js';
import type { LocalMember } from '../member/local-member.js';
import { namedMember } from '../member/member-name.js';
import { protocolOf } from '../records/cluster-version.js';
import type { MemberRecord } from '../records/member-record.js';
import { isLearner } from '../records/member-view.js';
import type { HealthHistory, Observation } from './health-history.js';
import { leavingOf } from './leave-mark.js';
import { type ReplicaSet, replicasOf } from './replica-set.js';

/** One moment on both clocks: the monotonic one of this process, and the system time that members record. */
export interface Moment {
  readonly nowMs: number;
  /** Milliseconds since 1970. */
  readonly epochMs: number;
}

export interface ViewParts {
  readonly history: HealthHistory;
  readonly standbys: readonly StandbyView[];
  /** Members whose machines stand by without their data. */
  readonly lost: ReadonlySet<number>;
  readonly alarms: readonly RaisedAlarm[];
  readonly replicaSet?: ReplicaSet | undefined;
}

export function clusterView(
  member: LocalMember,
  status: RaftNodeStatus,
  policy: Policy,
  { history, standbys, lost, alarms, replicaSet }: ViewParts,
  { nowMs, epochMs }: Moment,
): ClusterView {
  const { confState, lastIndex } = status;
  const { state, config } = member;
  const records = state.members.list();
  const ageMs = (atMs: number): number => Math.max(0, epochMs - atMs);
  const observations = new Map(observeMembers(member, status).map((observation) => [observation.id, observation]));
  const answering = (id: number): boolean => {
    const observation = observations.get(id);
    return observation !== undefined && (observation.answers || observation.fault === 'disk-full');
  };
  const members = records.map((record): MemberView => {
    const observation = observations.get(record.id) as Observation;
    // Before the first observation, the history has only what an earlier leader recorded.
    const known = history.get(record.id);
    const isObserved = known !== undefined && history.hasObserved;
    // No spread syntax: it makes thousands of these objects slow to create and to read.
    return {
      id: record.id,
      name: namedMember(state, record.id).name,
      role: roleOf(record, status),
      peerUrls: record.peerUrls,
      zone: record.zone,
      started: record.directoryId !== '',
      answers: observation.answers,
      fault: observation.fault ?? null,
      slowByMs: observation.slowByMs ?? 0,
      recovering: observation.recovering,
      replication: observation.replication,
      match: observation.match,
      snapshot: observation.snapshot ?? null,
      waitsForId: observation.waitsForId ?? 0,
      protocol: record.protocol,
      promotion: record.promotion,
      triggers: record.triggers,
      origin: record.origin,
      addedAtMs: nowMs - ageMs(record.addedAtMs),
      draining: state.ladder.isDraining(record.id),
      leaving: leavingOf(state.ladder.leaveOf(record.id), record, nowMs, epochMs),
      ordinal: replicaSet?.ordinalOf(record) ?? null,
      replaces: record.replaces,
      pinned: state.ladder.isPinned(record),
      lost: lost.has(record.id),
      track: isObserved ? known : trackMember(known, observation, { lastIndex, ...policy }, nowMs),
    };
  });
  return {
    term: status.term,
    configIndex: status.confIndex,
    leaderId: status.leader,
    leadershipConfirmed: isConfirmed(member, status, answering),
    committedInTerm: status.committedInTerm,
    configInFlight: confState.votersOutgoing.length > 0,
    lastIndex,
    electionTimeoutMs: config.electionTimeoutMs,
    protocol: protocolOf(state.version),
    members,
    outgoingVoters: confState.votersOutgoing,
    standbys:
      replicaSet === undefined ? standbys : standbys.map((one) => ({ ...one, ordinal: replicaSet.ordinalOf(one) })),
    removals: state.ladder.removals.map(({ atMs, memberIds }) => ({ atMs: nowMs - ageMs(atMs), memberIds })),
    exemptsLost: true,
    negligibleLag: policy.promoteMaxLag,
    alarms,
    replicas: replicasOf(replicaSet),
  };
}

/** The role in the configuration. A voter that a joint step removes already counts as a standby for the planner. */
export function roleOf({ id, reader }: MemberRecord, { confState }: Pick<RaftNodeStatus, 'confState'>): MemberRole {
  if (confState.voters.includes(id)) return MemberRole.Voter;
  if (!isLearner(confState, id)) return MemberRole.Standby;
  return reader ? MemberRole.Reader : MemberRole.Learner;
}

/** How each member is doing, from the leader's own progress. */
export function observeMembers(member: LocalMember, status: RaftNodeStatus): Observation[] {
  const progress = new Map(status.peers.map((peer) => [peer.id, peer]));
  return member.state.members.list().map(({ id, reader }): Observation => {
    const peer = progress.get(id);
    const isHere = id === member.id;
    const found = isHere ? ownFault(member.node) : faultNow(peer, member);
    // A reader needs no vote.
    const fault = reader && found === 'vote-lost' ? null : found;
    const behindMs = peer?.peakBehindMs ?? 0;
    return {
      id,
      answers: isHere || (peer !== undefined && answersNow(peer, member) && fault === null),
      fault,
      slowByMs: behindMs > member.config.electionTimeoutMs ? behindMs : 0,
      isSlow: behindMs > member.config.electionTimeoutMs && isFarBehind(behindMs, status.uncommittedMs),
      replication: isHere ? 'replicate' : (peer?.state ?? 'probe'),
      match: isHere ? status.lastIndex : (peer?.match ?? 0),
      lagBytes: peer?.lagBytes,
      snapshot: peer?.snapshot ?? null,
      failedSnapshots: peer?.failedSnapshots ?? 0,
      waitsForId: peer?.waitsForId ?? 0,
      silentMs: isHere ? 0 : (peer?.answeredMs ?? null),
      recovering: isHere ? status.recovering !== null : (peer?.recovering ?? false),
    };
  });
}

function faultNow(peer: PeerProgress | undefined, member: LocalMember): MemberFault | null {
  return peer !== undefined && answersNow(peer, member) ? peerFault(peer, member.config.electionTimeoutMs) : null;
}

function answersNow({ answeredMs }: PeerProgress, { config }: LocalMember): boolean {
  return answeredMs !== null && answeredMs <= config.electionTimeoutMs;
}

/** A quorum has answered within an election timeout, in both halves of a joint configuration. */
function isConfirmed(member: LocalMember, status: RaftNodeStatus, answering: (id: number) => boolean): boolean {
  if (status.leader !== member.id || status.transferee !== 0) return false;
  const confirms = (voters: readonly number[]): boolean => voters.filter(answering).length >= quorumSize(voters.length);
  const { voters, votersOutgoing } = status.confState;
  return confirms(voters) && (votersOutgoing.length === 0 || confirms(votersOutgoing));
}
