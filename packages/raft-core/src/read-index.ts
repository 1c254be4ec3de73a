/**
 * Linearizable reads without log entries. Dissertation, section 6.4.
 *
 * A leader numbers its read rounds. Heartbeats carry the number of a round, and a member that answers one confirms that
 * this leader was still the leader after the round began. A request joins the round that is not sent yet; the number
 * that the asker gave it is returned and otherwise unused. Before a round is confirmed, leadership, the term and the
 * commit of an entry of this term are checked again.
 *
 * With `readTerms`, a follower's request is such a confirmation for itself: it was sent after its reads began.
 */
import { Message, MessageType } from './message.js';
import type { Raft } from './raft.js';
import { StateType } from './ready.js';
import { handleConfirmation } from './recovery.js';
import { broadcastHeartbeat } from './replication.js';
import type { ReadIndexResult } from './results.js';

interface ReadRound {
  readonly number: number;
  /** Term of the leader when the round was sent. */
  readonly term: number;
  /** Commit index when the round was sent. */
  readonly index: number;
  readonly askers: readonly number[];
  readonly contexts: readonly number[];
}

const OK: ReadIndexResult = Object.freeze({ ok: true });
const NO_LEADER: ReadIndexResult = Object.freeze({ ok: false, reason: 'no-leader' });
const READ_LIMIT: ReadIndexResult = Object.freeze({ ok: false, reason: 'read-limit' });

export class ReadRounds {
  /** Requests of the round that is not sent yet. None joins after it is sent. */
  private askers: number[] = [];
  private contexts: number[] = [];
  /** Sent rounds that wait for confirmation, ascending, from `head` on. */
  private sent: ReadRound[] = [];
  private head = 0;
  /** Number of the last round. Never reused, also not by this member's later leaderships. */
  private lastNumber = 0;
  /** Number of the last roll call; 0 for none. lastRollCall <= lastNumber. */
  private lastRollCall = 0;
  /** Number of requests held, sent or not. pending <= maxPending. */
  private pending = 0;

  constructor(private readonly maxPending: number) {}

  hasUnsent(): boolean {
    return this.askers.length > 0;
  }

  /** False if too many are held. */
  add(asker: number, context: number): boolean {
    if (this.pending >= this.maxPending) return false;
    this.askers.push(asker);
    this.contexts.push(context);
    this.pending++;
    return true;
  }

  /** Closes the round that is not sent yet: later requests belong to the next one. */
  close(term: number, index: number): ReadRound {
    const { askers, contexts } = this;
    this.askers = [];
    this.contexts = [];
    return { number: ++this.lastNumber, term, index, askers, contexts };
  }

  wait(round: ReadRound): void {
    this.sent.push(round);
  }

  /** The number of the newest round that awaits confirmation; 0 for none. */
  newestWaiting(): number {
    return this.head === this.sent.length ? 0 : (this.sent[this.sent.length - 1] as ReadRound).number;
  }

  /** Begins a round without requests. Its only purpose is to learn which members answer it. */
  beginRollCall(): number {
    this.lastRollCall = ++this.lastNumber;
    return this.lastRollCall;
  }

  /** The number that a heartbeat carries. A roll call stays in all later heartbeats, since any of them may be lost. */
  numberToSend(): number {
    return Math.max(this.newestWaiting(), this.lastRollCall);
  }

  /** Removes the oldest waiting round if its number is at most `confirmed`. */
  takeConfirmed(confirmed: number): ReadRound | null {
    if (this.head === this.sent.length) return null;
    const round = this.sent[this.head] as ReadRound;
    if (round.number > confirmed) return null;
    this.head++;
    if (this.head * 2 >= this.sent.length) {
      this.sent = this.sent.slice(this.head);
      this.head = 0;
    }
    return round;
  }

  /** Stops counting the round's requests against the limit. */
  settle(round: ReadRound): void {
    this.pending -= round.askers.length;
  }

  /** Drops every request; the askers must ask again. */
  clear(): void {
    this.askers = [];
    this.contexts = [];
    this.sent = [];
    this.head = 0;
    this.pending = 0;
  }
}

/** A read request of this member, or one forwarded by another; learners may ask too. */
export function requestRead(raft: Raft, asker: number, context: number): ReadIndexResult {
  if (raft.state === StateType.Leader) return raft.reads.add(asker, context) ? OK : READ_LIMIT;
  if (raft.state !== StateType.Follower || raft.lead === 0) return NO_LEADER;
  const message = new Message(MessageType.ReadIndex, raft.lead, asker, 0);
  message.context = context;
  // A recovering member may have forgotten a later term.
  if (raft.options.readTerms && asker === raft.id && raft.recovery === null) message.logTerm = raft.term;
  raft.send(message);
  return OK;
}

export function handleReadRequest(raft: Raft, { from, context, logTerm }: Message): void {
  const isConfirmed =
    raft.state === StateType.Leader &&
    logTerm === raft.term &&
    raft.committedInTerm() &&
    raft.tracker.isQuorumOfTwo(raft.id, from);
  if (isConfirmed) answerOne(raft, from, context, raft.log.committed);
  else requestRead(raft, from, context);
}

/**
 * Whether `sendReadRound` has anything to do. Until an entry of its term is committed, a leader may not know what is
 * committed.
 */
export function readRoundDue(raft: Raft): boolean {
  return raft.reads.hasUnsent() && raft.state === StateType.Leader && raft.committedInTerm();
}

/** Sends the round of all requests since the last Ready, so one pass of the host's loop is one batch. */
export function sendReadRound(raft: Raft): void {
  if (!readRoundDue(raft)) return;
  const round = raft.reads.close(raft.term, raft.log.committed);
  if (raft.tracker.isOnlyVoter(raft.id) || holdsLease(raft)) {
    raft.reads.settle(round);
    answer(raft, round);
    return;
  }
  raft.reads.wait(round);
  broadcastHeartbeat(raft);
}

/** Answers the rounds that a quorum has confirmed. */
export function releaseReads(raft: Raft): void {
  if (raft.reads.newestWaiting() === 0 || raft.state !== StateType.Leader || !raft.committedInTerm()) return;
  const confirmed = raft.tracker.confirmedRound(raft.id);
  for (let round = raft.reads.takeConfirmed(confirmed); round !== null; round = raft.reads.takeConfirmed(confirmed)) {
    raft.reads.settle(round);
    if (round.term === raft.term) answer(raft, round);
  }
}

/** The leader's answer to a request of this member. */
export function handleReadIndexResponse(raft: Raft, message: Message): void {
  if (handleConfirmation(raft, message)) return;
  raft.readStates.push({ index: message.index, context: message.context });
}

/**
 * No other member can be leader yet, if the clocks run at the same speed and none was asked to campaign regardless of
 * the lease.
 */
function holdsLease(raft: Raft): boolean {
  if (raft.options.readOnly !== 'lease-based' || raft.leaseVoid) return false;
  // What a member answered before it lost data does not support a lease.
  return raft.tracker.members.every(({ recovering }) => !recovering);
}

function answer(raft: Raft, { askers, contexts, index }: ReadRound): void {
  for (let i = 0; i < askers.length; i++) answerOne(raft, askers[i] as number, contexts[i] as number, index);
}

function answerOne(raft: Raft, asker: number, context: number, index: number): void {
  if (asker === raft.id) {
    raft.readStates.push({ index, context });
    return;
  }
  const message = raft.message(MessageType.ReadIndexResp, asker);
  message.index = index;
  message.context = context;
  raft.send(message);
}
