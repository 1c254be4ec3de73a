/**
 * The state of one Raft member, and the messages that it is about to send. The rules that change it are functions in
 * modules of their own. This class is internal to the package.
 */
import type { Campaign } from './campaign.js';
import type { ConfState } from './conf-state.js';
import { CrashFailover } from './crash-failover.js';
import type { LogReader } from './log-reader.js';
import { Message, type MessageType } from './message.js';
import type { ResolvedRaftOptions } from './options.js';
import { ProgressTracker } from './progress-tracker.js';
import { fail } from './raft-error.js';
import { RaftLog } from './raft-log.js';
import { ReadRounds } from './read-index.js';
import { type ReadState, StateType } from './ready.js';
import { Recovery } from './recovery.js';

export class Raft {
  readonly id: number;
  readonly log: RaftLog;
  readonly tracker: ProgressTracker;

  /** The current term. Never decreases. */
  term = 0;
  /** The candidate that this member voted for in `term`; 0 for none. Does not change within a term once it is set. */
  vote = 0;
  /** The leader's id; 0 if none is known. */
  lead = 0;
  /** The last known leader refuses proposals that were forwarded in another term. */
  leadChecksProposalTerms = false;
  state: StateType = StateType.Follower;

  /**
   * Ticks since the last message of the leader, or since a campaign began; on a leader, since the last check of the
   * quorum.
   */
  electionElapsed = 0;
  heartbeatElapsed = 0;
  /** electionTicks <= randomizedElectionTicks < 2 * electionTicks, drawn again at every change of role. */
  randomizedElectionTicks = 0;
  /** The answers to this member's campaign in `term`, and to its pre-vote for the next term: granted or not, by voter. */
  readonly votes = new Map<number, boolean>();
  readonly preVotes = new Map<number, boolean>();
  /** With `patientElections`: `vote` is not durable yet, and no leader of `term` has been heard. */
  isStoringVote = false;
  /** A campaign that waits until the host has loaded the entries that it must check; null for none. */
  campaignAwaitingEntries: Campaign | null = null;

  /**
   * Between the applied index and this one, no entry is a config change. noConfChangeTo <= committed, so this stays
   * true.
   */
  noConfChangeTo = 0;

  /** A snapshot that waits until the host has applied everything that was handed out before; null for none. */
  deferredSnapshot: Message | null = null;

  /** Leader only: the target of a leadership transfer; 0 for none. No proposals are accepted meanwhile. */
  leadTransferee = 0;
  /** Leader only: TimeoutNow was sent in this term. Its receiver ignores leases, so they no longer hold. */
  leaseVoid = false;
  /** Leader only: there may be a config change up to this index, so none is proposed until it is applied. */
  pendingConfIndex = 0;
  /** Leader only: payload bytes appended in this term and not yet applied. */
  uncommittedBytes = 0;
  /** The last index at each of the last two heartbeats: members have had this long to acknowledge it. */
  lastIndexAtBeat = 0;
  lastIndexAtBeatBefore = 0;

  /** What this member lost, until it has refetched it; null if nothing is lost. */
  recovery: Recovery | null;

  readonly reads: ReadRounds;
  readonly failover = new CrashFailover();
  /** Ticks until a leader with a stalled disk may transfer leadership again. */
  handoverCooldownTicks = 0;

  /** May be sent before anything is durable. */
  messages: Message[] = [];
  /** Votes and acknowledgements: may be sent only once everything that was handed to the host is durable. */
  messagesAfterAppend: Message[] = [];
  readStates: ReadState[] = [];

  constructor(
    storage: LogReader,
    readonly random: (exclusiveMax: number) => number,
    readonly options: ResolvedRaftOptions,
  ) {
    this.id = options.id;
    this.log = new RaftLog(storage, options.maxCommittedBytesPerReady);
    this.tracker = new ProgressTracker(options);
    this.reads = new ReadRounds(options.maxPendingReads);
    const { hardState, confState } = storage.initialState();
    const last = this.log.lastIndex();
    this.tracker.adopt(sorted(confState), [], last);
    this.term = hardState.term;
    this.vote = hardState.vote;
    // The stored commit index may be older than what the host has applied.
    const commit = Math.max(hardState.commit, options.applied);
    if (commit > last) fail(`committed or applied ${commit} is beyond the last entry, ${last}; was the log lost?`);
    this.log.commitTo(commit);
    this.log.stateLost = options.stateLost;
    if (options.applied > 0) this.log.appliedTo(options.applied, 0);
    this.drawElectionTimeout();
    this.recovery = options.recovering === null ? null : new Recovery(options.recovering, 1 + random(2 ** 48));
  }

  /** A message of this member, stamped with its term. */
  message(type: MessageType, to: number): Message {
    return new Message(type, to, this.id, this.term);
  }

  /** An answer to the leader's append, snapshot or heartbeat. */
  answer(type: MessageType, to: Message): Message {
    const answer = this.message(type, to.from);
    answer.session = to.session;
    if (this.recovery !== null) answer.recovery = this.recovery.id;
    return answer;
  }

  send(message: Message): void {
    if (message.to === this.id) fail(`message of type ${message.type} from ${this.id} to itself`);
    this.messages.push(message);
  }

  sendAfterAppend(message: Message): void {
    this.messagesAfterAppend.push(message);
  }

  /** Whether a campaign of this member could make it a leader. */
  promotable(): boolean {
    if (this.recovery !== null) return false;
    const self = this.tracker.get(this.id);
    return self !== undefined && !self.isLearner && this.log.unstable.snapshot === null;
  }

  /** Whether this leader knows that every entry of earlier terms that could be committed is committed. */
  committedInTerm(): boolean {
    return this.log.term(this.log.committed) === this.term;
  }

  drawElectionTimeout(): void {
    const { electionTicks } = this.options;
    const drawn = this.random(electionTicks);
    if (!(drawn >= 0 && drawn < electionTicks))
      fail(`random gave ${drawn}; it must be at least 0 and below ${electionTicks}`);
    this.randomizedElectionTicks = electionTicks + Math.floor(drawn);
  }
}

function sorted(confState: ConfState): ConfState {
  const ascending = (ids: readonly number[]): number[] => [...ids].sort((a, b) => a - b);
  return {
    voters: ascending(confState.voters),
    votersOutgoing: ascending(confState.votersOutgoing),
    learners: ascending(confState.learners),
    learnersNext: ascending(confState.learnersNext),
    autoLeave: confState.autoLeave,
  };
}
