/**
 * Incoming and outgoing frames. Raft messages go to the core; calls, answers and refusals to those that wait for them.
 * A proposal that a peer forwards is checked before it enters the log, since every member would have to apply it. The
 * leader reports a refusal to the proposer at once, and a proposal that could not be sent is refused here.
 */
import { type Entry, EntryType, type Message, MessageType, type RawNode, StateType } from '@understudy/raft-core';
import { RaftNodeError } from '../contracts/errors.js';
import type { Lane, SendResult } from '../contracts/transport.js';
import { REFUSAL_CODES } from '../requests/leader-requests.js';
import { type CallHandler, type PeerCallLimits, PeerCalls } from '../requests/peer-calls.js';
import type { PendingProposals } from '../requests/pending-proposals.js';
import type { TimerWheel } from '../requests/timer-wheel.js';
import { type DelegationHandler, decodeDelegation } from '../wire/delegation-messages.js';
import { delegationItem, type FrameSink, type RefusalReason, readFrame, refusalItem } from '../wire/frame.js';
import { Outbox } from '../wire/outbox.js';
import { isProposal, PROPOSAL_HEADER_BYTES, proposerOf, runOf, sequenceOf } from '../wire/proposal-header.js';
import type { MemberFaults } from './member-faults.js';

export interface PeerTrafficDeps {
  readonly self: number;
  readonly raw: RawNode;
  readonly wheel: TimerWheel;
  readonly faults: MemberFaults;
  readonly proposals: Pick<PendingProposals<unknown, unknown>, 'refuseSequence'>;
  /** Random in [0, 2^32), of this run of the process. */
  readonly run: number;
  readonly callHandler: CallHandler | null;
  /**
   * True if the member is being removed, or is no member: it would never see the outcome of its proposals. Called on a
   * leader only.
   */
  readonly isLeaving: (id: number) => boolean;
  readonly delegationHandler: DelegationHandler;
  readonly send: (to: number, lane: Lane, parts: readonly Uint8Array[]) => SendResult;
  /** Calls `sendHeld` soon. */
  readonly sendHeldSoon: () => void;
  readonly warn: (text: string, error: Error) => void;
  readonly wake: () => void;
}

export interface PeerTrafficLimits extends PeerCallLimits {
  readonly maxProposalBytes: number;
  /** A peer that has sent something within so many ticks counts as alive. */
  readonly liveTicks: number;
}

/**
 * After a peer has forwarded a proposal or a read, it waits for the commit index: for so many ticks, that is sent to it
 * at once.
 */
const EAGER_TICKS = 10;

export class PeerTraffic implements FrameSink {
  readonly outbox: Outbox;
  readonly calls: PeerCalls;
  // The tick of the last frame from each peer.
  readonly #heard = new Map<number, number>();
  // The tick at which each peer last answered an append or a heartbeat.
  readonly #answered = new Map<number, number>();
  // The tick at which each peer last forwarded a client's request.
  readonly #asked = new Map<number, number>();
  #sendingHeldSoon = false;

  constructor(
    private readonly deps: PeerTrafficDeps,
    private readonly limits: PeerTrafficLimits,
  ) {
    this.outbox = new Outbox(deps.self, {
      send: deps.send,
      onNotSent: (to, messages, result) => this.#onNotSent(to, messages, result),
      mayHold: (to) => this.#mayHold(to),
    });
    this.calls = new PeerCalls(deps.run, deps.wheel, limits, deps.callHandler, (to, item) => this.#sendItem(to, item));
  }

  /** Ticks since the last frame from the peer; Infinity if there was none, 0 for this member. */
  silence(peer: number): number {
    return this.#since(this.#heard, peer);
  }

  /** Ticks since the peer answered an append or a heartbeat; Infinity if it never did, 0 for this member. */
  unanswered(peer: number): number {
    return this.#since(this.#answered, peer);
  }

  isLive(peer: number): boolean {
    return this.silence(peer) <= this.limits.liveTicks;
  }

  heard(from: number): void {
    this.#heard.set(from, this.deps.wheel.now);
  }

  frameReceived(from: number, frame: Uint8Array): void {
    this.heard(from);
    try {
      readFrame(frame, from, this.deps.self, this);
    } catch (error) {
      if (!(error instanceof RaftNodeError) || error.code !== 'malformed-frame') throw error;
      this.deps.warn(`a frame from member ${from}`, error);
    }
  }

  /** Deletes everything about peers that left the configuration. */
  retain(ids: ReadonlySet<number>): void {
    this.outbox.retain(ids);
    this.deps.faults.retain(ids);
    for (const seen of [this.#heard, this.#answered, this.#asked]) {
      for (const id of seen.keys()) if (!ids.has(id)) seen.delete(id);
    }
  }

  onMessage(message: Message): void {
    const { from, type } = message;
    if (type === MessageType.AppResp || type === MessageType.HeartbeatResp)
      this.#answered.set(from, this.deps.wheel.now);
    if (type === MessageType.HeartbeatResp) this.deps.faults.read(message);
    if (type === MessageType.Prop || type === MessageType.ReadIndex) this.#asked.set(from, this.deps.wheel.now);
    if (type === MessageType.Prop) this.#onForwarded(message);
    else this.deps.raw.step(message);
  }

  onCall(from: number, callId: number, body: Uint8Array): void {
    this.calls.onCall(from, callId, body);
  }

  onAnswer(from: number, callId: number, failure: string | null, body: Uint8Array): void {
    this.calls.onAnswer(from, callId, failure, body);
  }

  onSourceWords(from: number, message: Uint8Array): void {
    decodeDelegation(from, message, this.deps.delegationHandler);
  }

  /** Sends a message about a snapshot that another member sends. */
  sendDelegation(to: number, message: Uint8Array): void {
    this.#sendItem(to, delegationItem(message));
  }

  onRefusal(run: number, sequence: number, reason: RefusalReason): void {
    if (run === this.deps.run) this.deps.proposals.refuseSequence(sequence, reason, `the leader refused it: ${reason}`);
  }

  /** Sends the messages that were held back to share a frame with later ones. */
  sendHeld(): void {
    this.#sendingHeldSoon = false;
    this.outbox.sendHeld();
  }

  #mayHold(to: number): boolean {
    if (this.#since(this.#asked, to) < EAGER_TICKS) return false;
    if (!this.#sendingHeldSoon) this.deps.sendHeldSoon();
    this.#sendingHeldSoon = true;
    return true;
  }

  #since(seen: ReadonlyMap<number, number>, peer: number): number {
    if (peer === this.deps.self) return 0;
    const at = seen.get(peer);
    return at === undefined ? Number.POSITIVE_INFINITY : this.deps.wheel.now - at;
  }

  #onForwarded(message: Message): void {
    for (const entry of message.entries) {
      const tooLarge = entry.data.length > this.limits.maxProposalBytes + PROPOSAL_HEADER_BYTES;
      if (entry.type === EntryType.Normal && isProposal(entry.data) && !tooLarge) continue;
      const what = `entry of type ${entry.type} and ${entry.data.length} bytes is not a proposal`;
      this.deps.warn(`a proposal from member ${message.from}`, new RaftNodeError('malformed-frame', what));
      return;
    }
    const { isLeaving, raw } = this.deps;
    if (raw.state === StateType.Leader && isLeaving(proposerOf((message.entries[0] as Entry).data))) {
      this.#refuseEntries(message.entries, 'not-member');
      return;
    }
    const result = raw.step(message);
    if (result.ok) return;
    const code = result.reason in REFUSAL_CODES ? REFUSAL_CODES[result.reason as keyof typeof REFUSAL_CODES] : null;
    this.#refuseEntries(message.entries, code === 'overloaded' || code === 'transferring' ? code : 'no-leader');
  }

  #refuseEntries(entries: readonly Entry[], reason: RefusalReason): void {
    const { self, run, proposals } = this.deps;
    for (const { data } of entries) {
      const proposer = proposerOf(data);
      const sequence = sequenceOf(data);
      if (proposer !== self) this.#sendItem(proposer, refusalItem(runOf(data), sequence, reason));
      else if (runOf(data) === run) proposals.refuseSequence(sequence, 'unreachable', 'no stream to the leader');
    }
  }

  #onNotSent(to: number, messages: readonly Message[], result: SendResult): void {
    let appends = false;
    for (const message of messages) {
      if (message.type === MessageType.App) appends = true;
      else if (message.type === MessageType.Prop) this.#refuseEntries(message.entries, 'no-leader');
    }
    if (appends) this.deps.raw.reportUnreachable(to);
    if (result !== 'full') this.calls.peerUnreachable(to);
  }

  #sendItem(to: number, item: Uint8Array): void {
    this.outbox.addItem(to, item);
    this.deps.wake();
  }
}
