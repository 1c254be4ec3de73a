/**
 * The only message class of the protocol. Every message, local or remote, is an instance of this class with every field
 * set, so that V8 sees a single hidden class on the hot path.
 */
import type { Entry } from './entry.js';
import type { Snapshot } from './snapshot.js';

export const MessageType = {
  Hup: 0,
  Beat: 1,
  Prop: 2,
  App: 3,
  AppResp: 4,
  Vote: 5,
  VoteResp: 6,
  Snap: 7,
  Heartbeat: 8,
  HeartbeatResp: 9,
  Unreachable: 10,
  SnapStatus: 11,
  CheckQuorum: 12,
  TransferLeader: 13,
  TimeoutNow: 14,
  ReadIndex: 15,
  ReadIndexResp: 16,
  PreVote: 17,
  PreVoteResp: 18,
  StorageAppend: 19,
  StorageAppendResp: 20,
  StorageApply: 21,
  StorageApplyResp: 22,
  ForgetLeader: 23,
  /** The sender is recovering. Not in etcd-io/raft. */
  Recovering: 24,
  /** The sender has lost its state but not its log. Not in etcd-io/raft. */
  SnapshotRequest: 25,
} as const;
export type MessageType = (typeof MessageType)[keyof typeof MessageType];

export const NO_ENTRIES: readonly Entry[] = Object.freeze([]);
export const NO_MESSAGES: readonly Message[] = Object.freeze([]);

export class Message {
  /** Member ids; 0 for none. The local storage threads are `LOCAL_APPEND_THREAD` and `LOCAL_APPLY_THREAD`. */
  from = 0;
  to = 0;
  /** The sender's term; 0 for messages of local origin, and for forwarded proposals and read requests. */
  term = 0;
  /** Term of the entry at `index`. In a forwarded proposal or read request: the sender's term, or 0 if not given. */
  logTerm = 0;
  index = 0;
  /** In a vote response of a non-voter: a committed entry, whose term is `logTerm`. */
  commit = 0;
  /** Vote of the hard state; only in StorageAppend. */
  vote = 0;
  /** In an answer: the request was refused. In an append or a heartbeat: the leader's `checksProposalTerms`. */
  reject = false;
  /**
   * The last index at which the logs may agree, as the rejecting follower estimates it. The core does not use it in a
   * HeartbeatResp.
   */
  rejectHint = 0;
  /**
   * Vote, PreVote: 1 if the campaign is a leadership transfer. ReadIndex, ReadIndexResp: the request number of the
   * asking member. Heartbeat, HeartbeatResp: the leader's number of the read round that it confirms; 0 for none.
   */
  context = 0;
  /**
   * The id of the leader's replication session with a member, echoed in responses, so that the leader can drop those
   * sent before the member lost data. 0 if unset. Omitted from traces.
   */
  session = 0;
  /**
   * AppResp, HeartbeatResp, Recovering: a number that identifies the recovery of the sender, which counts in no quorum;
   * 0 if the sender is not recovering.
   */
  recovery = 0;
  entries: readonly Entry[] = NO_ENTRIES;
  snapshot: Snapshot | null = null;
  /** StorageAppend, StorageApply: messages to be delivered once the work is done. */
  responses: readonly Message[] = NO_MESSAGES;

  constructor(
    public type: MessageType,
    to = 0,
    from = 0,
    term = 0,
  ) {
    this.to = to;
    this.from = from;
    this.term = term;
  }
}

/**
 * Whether the leader that sent this App or Heartbeat refuses proposals that were forwarded in another term. The flag
 * travels in `reject`, which these messages have no other use for.
 */
export function checksProposalTerms(message: Message): boolean {
  return message.reject;
}

export function setChecksProposalTerms(message: Message, checks: boolean): void {
  message.reject = checks;
}

/** Addresses of the host's own log writer and applier, used with asynchronous storage writes. */
export const LOCAL_APPEND_THREAD = Number.MAX_SAFE_INTEGER;
export const LOCAL_APPLY_THREAD = Number.MAX_SAFE_INTEGER - 1;
