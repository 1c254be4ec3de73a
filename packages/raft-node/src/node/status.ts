/** The status of a node, for operators, metrics and the membership planner. */
import type { ConfState, ProgressStatus, StateType, Status } from '@understudy/raft-core';
import type { LogRecovery, RaftLog } from '../contracts/raft-log.js';
import type { SnapshotProgress } from '../snapshots/snapshot-sender.js';
import type { NodeComponents } from './node-components.js';

/** How the leader sends to a peer. Dissertation, section 10.2.1; etcd's progress states. */
export type ReplicationState = 'probe' | 'replicate' | 'snapshot';

/** The leader's view of one member. */
export interface PeerProgress {
  readonly id: number;
  /** The last index known to be durable there. */
  readonly match: number;
  readonly next: number;
  readonly state: ReplicationState;
  /** Milliseconds since its last message, in whole heartbeat intervals; null if there was none. 0 for this member. */
  readonly silentMs: number | null;
  /** A message came from it within an election timeout. */
  readonly recentActive: boolean;
  readonly isLearner: boolean;
  /** Index of the snapshot on its way there; 0 for none. */
  readonly pendingSnapshot: number;
  /** Progress of that snapshot; null if none is being sent. */
  readonly snapshot: SnapshotProgress | null;
  /** Why its last snapshot failed, if three in a row have failed, until one succeeds; else null. */
  readonly snapshotFailure: string | null;
  /** How many of its snapshots have failed since the last one succeeded. */
  readonly failedSnapshots: number;
  /** The member whose snapshot must end before this one's begins; 0 for none. */
  readonly waitsForId: number;
  /** Entries behind this member's last index. */
  readonly lag: number;
  /** An estimate of the size of the applied entries that it lacks. */
  readonly lagBytes: number;
  /**
   * Milliseconds since it last answered an append or a heartbeat, in whole intervals; null if it never did. 0 for this
   * member.
   */
  readonly answeredMs: number | null;
  /** The highest round that it has answered in this term: see `RaftNode.rollCall`. 0 for this member. */
  readonly answeredRound: number;
  /** Replication session: changes if the member was added again or lost entries. */
  readonly session: number;
  /**
   * The member lost entries and counts in no quorum until it has them again. Never promote it or transfer leadership to
   * it.
   */
  readonly recovering: boolean;
  /** The number that it last gave to `reportFault`; 0 for none. */
  readonly fault: number;
  /**
   * For how long it has sent messages and lacked entries without acknowledging one, in whole heartbeat intervals; 0 if
   * it has all of them, or is being sent a snapshot.
   */
  readonly unacknowledgedMs: number;
  /** How long ago the oldest entry was committed that it has not stored, in whole heartbeat intervals. 0 for a learner. */
  readonly behindMs: number;
  /** The highest `behindMs` since it last kept up. If it was late twice in a row, that outlasts a pause between writes. */
  readonly peakBehindMs: number;
  /** For how long it has answered, been over an election timeout behind, and come no closer. */
  readonly notGainingMs: number;
}

/** The lost entries of a recovering member, and its progress. */
export interface RecoveryStatus extends LogRecovery {
  /** A commit index that a quorum without this member has confirmed; 0 if there is none yet. */
  readonly confirmed: number;
  /** All lost entries are here again. With an unproven vote, this member still counts in no quorum. */
  readonly refetched: boolean;
}

/** The part that the decision logic supplies; the node adds its own measurements. */
export interface NodeCoreStatus {
  readonly id: number;
  readonly term: number;
  /** 0 when none is known. */
  readonly leader: number;
  readonly state: StateType;
  readonly commit: number;
  readonly applied: number;
  /** The last index whose effect on the state survives a crash. */
  readonly durable: number;
  readonly firstIndex: number;
  /** The last index that is durable in the local log. */
  readonly lastIndex: number;
  /** The term of the entry at `lastIndex`; undefined if the log cannot tell. */
  readonly lastTerm: number | undefined;
  readonly confState: ConfState;
  /** Index of the entry that `confState` comes from, or of the state or snapshot that brought it. */
  readonly confIndex: number;
  /** An entry of `term` is committed. */
  readonly committedInTerm: boolean;
  /** Empty except on the leader. Includes the leader itself. */
  readonly peers: readonly PeerProgress[];
  /** On the leader, the age of the oldest entry that is not committed, in whole heartbeat intervals. */
  readonly uncommittedMs: number;
  /** Committed entries that are not applied yet. */
  readonly applyLag: number;
  /** The member to which leadership is being transferred; 0 for none. */
  readonly transferee: number;
  readonly pendingProposals: number;
  readonly pendingProposalBytes: number;
  readonly pendingReads: number;
  /** A snapshot is being received or installed. */
  readonly installing: boolean;
  /** Describes the lost entries; null if this member is not recovering. */
  readonly recovering: RecoveryStatus | null;
  /** There is no usable state; a peer's snapshot is awaited. Nothing is applied. */
  readonly stateLost: boolean;
  /** Snapshot streams that are being sent. */
  readonly sendingSnapshots: number;
}

/** What `RaftNode.status` returns. */
export interface RaftNodeStatus extends NodeCoreStatus {
  /** How late the last tick came, milliseconds: how long the event loop was held up. */
  readonly loopLagMs: number;
  /** The largest `loopLagMs` since the previous call of `status()`. */
  readonly maxLoopLagMs: number;
}

interface StatusComponents
  extends Pick<
    NodeComponents<unknown, unknown>,
    'compaction' | 'faults' | 'raw' | 'reads' | 'receiver' | 'sender' | 'traffic'
  > {
  readonly applier: { readonly applied: number; readonly confState: ConfState; readonly confIndex: number };
  readonly proposals: { readonly count: number; readonly bytes: number };
}

export function statusOf(
  components: StatusComponents,
  log: RaftLog,
  durable: number,
  intervalMs: number,
): NodeCoreStatus {
  const { applier, proposals, reads, receiver, sender } = components;
  const status = components.raw.status();
  const lastTerm = log.term(log.lastIndex());
  return {
    id: status.id,
    term: status.term,
    leader: status.lead,
    state: status.state,
    commit: status.commit,
    applied: applier.applied,
    durable,
    firstIndex: log.firstIndex(),
    lastIndex: log.lastIndex(),
    lastTerm: typeof lastTerm === 'number' ? lastTerm : undefined,
    confState: applier.confState,
    confIndex: applier.confIndex,
    committedInTerm: status.committedInTerm,
    peers: status.progress.map((progress) => peerProgress(progress, status, components, intervalMs)),
    uncommittedMs: components.faults.lag.uncommittedTicks(status.term, status.commit) * intervalMs,
    applyLag: status.commit - applier.applied,
    transferee: status.leadTransferee,
    pendingProposals: proposals.count,
    pendingProposalBytes: proposals.bytes,
    pendingReads: reads.count,
    installing: receiver.busy,
    recovering: recoveryStatus(status, log),
    stateLost: status.stateLost,
    sendingSnapshots: sender.streams,
  };
}

function recoveryStatus({ recovery }: Status, { recovering }: RaftLog): RecoveryStatus | null {
  if (recovery === null || recovering === null) return null;
  const { confirmed, refetched } = recovery;
  return { ...recovering, confirmed, refetched };
}

function peerProgress(
  progress: ProgressStatus,
  status: Status,
  { applier, compaction, faults, sender, traffic }: StatusComponents,
  intervalMs: number,
): PeerProgress {
  const { id, match, next, state, isLearner, pendingSnapshot, recovering, session } = progress;
  const inMs = (ticks: number): number | null => (Number.isFinite(ticks) ? ticks * intervalMs : null);
  return {
    id,
    match,
    next,
    state,
    silentMs: inMs(traffic.silence(id)),
    recentActive: traffic.isLive(id),
    isLearner,
    pendingSnapshot,
    snapshot: sender.progress(id),
    snapshotFailure: state === 'replicate' ? null : sender.repeatedFailure(id),
    failedSnapshots: sender.failures(id),
    waitsForId: state === 'probe' ? sender.waitsFor(id) : 0,
    lag: status.lastIndex - match,
    lagBytes: compaction.bytesAfter(match, applier.applied),
    answeredMs: inMs(traffic.unanswered(id)),
    answeredRound: progress.answeredRound,
    session,
    recovering,
    fault: faults.of(id),
    unacknowledgedMs: faults.unacknowledgedTicks(id) * intervalMs,
    behindMs: isLearner ? 0 : faults.lag.behindTicks(status.term, match) * intervalMs,
    peakBehindMs: faults.lag.peakTicks(status.term, id) * intervalMs,
    notGainingMs: faults.lag.notGainingTicks(status.term, id) * intervalMs,
  };
}
