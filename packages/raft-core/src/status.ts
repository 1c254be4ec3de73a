/** A copy of a member's state, for operators, planners and tests. */
import type { ConfState } from './conf-state.js';
import { type Progress, ProgressState } from './progress.js';
import type { Raft } from './raft.js';
import { StateType } from './ready.js';
import { type RecoveryStatus, recoveryStatus } from './recovery.js';

const STATE_NAMES = {
  [ProgressState.Probe]: 'probe',
  [ProgressState.Replicate]: 'replicate',
  [ProgressState.Snapshot]: 'snapshot',
} as const;

/** What a leader knows of one member. match < next. */
export interface ProgressStatus {
  readonly id: number;
  readonly match: number;
  readonly next: number;
  readonly state: 'probe' | 'replicate' | 'snapshot';
  readonly isLearner: boolean;
  /** Whether the member has responded since the last check of the quorum (an election timeout at most). */
  readonly recentActive: boolean;
  /** Whether appends to the member are paused, waiting for a response or for a snapshot transfer. */
  readonly paused: boolean;
  /** Index of the snapshot on its way; 0 for none. */
  readonly pendingSnapshot: number;
  readonly inflightMessages: number;
  readonly inflightBytes: number;
  readonly inflightFull: boolean;
  /** Replication session; 0 if sessions are off. */
  readonly session: number;
  /** Whether the member has lost a part of its log, and so counts in no quorum. */
  readonly recovering: boolean;
  /** The highest round that the member has answered in this term and session: see `RawNode.rollCall`. */
  readonly answeredRound: number;
}

export interface Status {
  readonly id: number;
  readonly term: number;
  readonly vote: number;
  readonly commit: number;
  readonly applied: number;
  readonly firstIndex: number;
  /** The index of the last entry in this log, durable or not. */
  readonly lastIndex: number;
  /** The leader's id; 0 if none is known. */
  readonly lead: number;
  readonly state: StateType;
  /**
   * An entry of `term` is committed. On a leader, this means that every entry of earlier terms that could be committed
   * is.
   */
  readonly committedInTerm: boolean;
  /** The target of a running leadership transfer; 0 for none. */
  readonly leadTransferee: number;
  readonly confState: ConfState;
  /** Nothing is applied until a snapshot is installed: see `stateLost` of the options. */
  readonly stateLost: boolean;
  /** The progress of refetching lost entries; null if this member is not recovering. */
  readonly recovery: RecoveryStatus | null;
  /** Every member, ascending by id; empty unless this member leads. */
  readonly progress: readonly ProgressStatus[];
}

export function statusOf(raft: Raft): Status {
  const { log, tracker } = raft;
  return {
    id: raft.id,
    term: raft.term,
    vote: raft.vote,
    commit: log.committed,
    applied: log.applied,
    firstIndex: log.firstIndex(),
    lastIndex: log.lastIndex(),
    lead: raft.lead,
    state: raft.state,
    committedInTerm: raft.committedInTerm(),
    leadTransferee: raft.leadTransferee,
    confState: tracker.confState,
    stateLost: log.stateLost,
    recovery: recoveryStatus(raft),
    progress: raft.state === StateType.Leader ? tracker.members.map(progressStatus) : [],
  };
}

export function progressStatus(progress: Progress): ProgressStatus {
  return {
    id: progress.id,
    match: progress.match,
    next: progress.next,
    state: STATE_NAMES[progress.state],
    isLearner: progress.isLearner,
    recentActive: progress.recentActive,
    paused: progress.paused(),
    pendingSnapshot: progress.pendingSnapshot,
    inflightMessages: progress.inflights.count,
    inflightBytes: progress.inflights.bytes,
    inflightFull: progress.inflights.full(),
    session: progress.session,
    recovering: progress.recovering,
    answeredRound: progress.readAck,
  };
}
