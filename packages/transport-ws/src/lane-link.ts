/**
 * Keeps one lane to one peer connected. It has at most one stream, one dial, one incoming handshake, and a timer for
 * the next dial. dial-plan.ts has the decisions.
 */
import type { DisconnectCause, Lane, SendResult } from '@understudy/raft-node';
import { backoffMs } from '@understudy/waiting';
import type { Channel } from './channel.js';
import type { PeerCounters } from './counters.js';
import { DialAttempt, type DialResult, UnexpectedResponse } from './dial-attempt.js';
import { answerToHello, type DialPace, paceOnFailure, paceOnLoss, paceOnRefusal, paceOnStart } from './dial-plan.js';
import type { Environment } from './environment.js';
import type { FlushSchedule } from './flush-schedule.js';
import type { HandshakeResponder } from './handshake-responder.js';
import { LaneStream, type OutgoingFrame } from './lane-stream.js';
import { CloseCode } from './protocol.js';

/** The callbacks of a link to its peer. */
export interface LinkOwner {
  readonly id: number;
  readonly counters: PeerCounters;
  readonly schedule: FlushSchedule;
  /** Whether the peer's URLs have refused connections for a long time. */
  readonly isDown: boolean;
  /** The peer's URLs in the order in which they should be tried. */
  dialUrls(): readonly string[];
  dialled(lane: Lane, result: DialResult): void;
  heard(): void;
  frame(lane: Lane, frame: Uint8Array): void;
  connected(lane: Lane): void;
  disconnected(lane: Lane, cause: DisconnectCause, detail: string): void;
}

export class LaneLink {
  readonly lane: Lane;
  /** Whether there is no stream because the peer's transport was stopped. */
  hasPeerStopped = false;
  readonly #env: Environment;
  readonly #owner: LinkOwner;
  /** How often the link has backed off since its last stable stream. */
  #failures = 0;
  #stream: LaneStream | null = null;
  #attempt: DialAttempt | null = null;
  /** An accepted hello that waits for its confirm. Meanwhile nothing is dialled. */
  #answer: HandshakeResponder | null = null;
  #timer: NodeJS.Timeout | null = null;
  /** The peer refused this member as removed: no more dials until the peer is added again. */
  #barred = false;
  /** Dials have slowed down or stopped because the peer is down. */
  #awaitsPeer = false;
  #closed = false;
  /** The last dials in a row that were answered with an HTTP status. */
  #httpAnswers = 0;

  constructor(env: Environment, lane: Lane, owner: LinkOwner) {
    this.lane = lane;
    this.#env = env;
    this.#owner = owner;
  }

  get stream(): LaneStream | null {
    return this.#stream;
  }

  /** There is no stream, and no handshake that may become one. */
  get isIdle(): boolean {
    return this.#stream === null && this.#attempt === null && this.#answer === null;
  }

  start(): void {
    this.#dialAt(paceOnStart(this.#env.identity.memberId, this.#owner.id));
  }

  /** The URLs changed: a waiting dial begins now. */
  urlsChanged(): void {
    this.#barred = false;
    if (this.#stream !== null || this.#closed) return;
    this.#attempt?.cancel();
    this.#attempt = null;
    this.#failures = 0;
    this.#dialAt('now');
  }

  /** Dials at once if this lane was waiting for a peer that was down. Called when the other lane connects. */
  resume(): void {
    if (this.#awaitsPeer) this.#dialAt('now');
  }

  send(frame: OutgoingFrame): SendResult {
    if (this.#stream !== null) return this.#stream.send(frame);
    this.#owner.counters.framesTurnedAway += 1;
    return 'not-connected';
  }

  /** A hello for this lane arrived. */
  claim(answer: HandshakeResponder): 'accept' | 'duplicate' {
    const verdict = answerToHello(this.#env.identity.memberId, this.#owner.id, this.#attempt?.stage ?? 'none');
    if (verdict === 'duplicate') return verdict;
    this.#attempt?.cancel();
    this.#attempt = null;
    this.#clearTimer();
    const earlier = this.#answer;
    this.#answer = answer;
    earlier?.drop(CloseCode.replaced, 'a newer hello took its place');
    return verdict;
  }

  answerConfirmed(channel: Channel, answer: HandshakeResponder): void {
    if (this.#answer === answer) this.#answer = null;
    this.#adopt(channel);
  }

  answerFailed(answer: HandshakeResponder): void {
    if (this.#answer !== answer) return;
    this.#answer = null;
    if (this.#stream === null) this.#dialAt('backoff');
  }

  /** The stream belongs to an older process of the peer, which another one has replaced. */
  dropStream(): void {
    this.#stream?.close('closed-by-us', CloseCode.replaced, 'another run of this peer took its place');
  }

  close(code: CloseCode, reason: string): void {
    this.#closed = true;
    this.#clearTimer();
    this.#attempt?.cancel();
    this.#attempt = null;
    this.#answer?.drop(code, reason);
    this.#stream?.close('closed-by-us', code, reason);
  }

  #dial(): void {
    this.#clearTimer();
    if (this.#closed || this.#stream !== null || this.#attempt !== null || this.#answer !== null) return;
    const target = { peer: this.#owner.id, stream: this.lane, urls: this.#owner.dialUrls() };
    const attempt: DialAttempt = new DialAttempt(this.#env, target, (result) => {
      if (this.#attempt !== attempt) return;
      this.#attempt = null;
      this.#owner.dialled(this.lane, result);
      // The owner's callback may have closed this link.
      if (this.#closed) return;
      const isHttpAnswer = 'error' in result && result.error instanceof UnexpectedResponse;
      this.#httpAnswers = isHttpAnswer ? this.#httpAnswers + 1 : 0;
      if (result.kind === 'confirmed') this.#adopt(result.channel);
      else if (result.kind === 'refused') this.#dialAt(paceOnRefusal(result.refusal.reason));
      else if (this.#owner.isDown) this.#awaitPeer();
      else this.#dialAt(paceOnFailure(this.#httpAnswers));
    });
    this.#attempt = attempt;
  }

  #awaitPeer(): void {
    if (this.lane === 'control') this.#dialAt('slow');
    this.#awaitsPeer = true;
  }

  #dialAt(pace: DialPace): void {
    this.#awaitsPeer = false;
    this.#clearTimer();
    if (pace === 'never') this.#barred = true;
    if (this.#closed || this.#barred || pace === 'never') return;
    // Without a URL of the peer, the peer has to dial.
    if (this.#owner.dialUrls().length === 0) return;
    if (pace === 'now') this.#dial();
    else this.#timer = setTimeout(() => this.#dial(), this.#waitMs(pace));
  }

  #waitMs(pace: 'stagger' | 'backoff' | 'slow'): number {
    const { dialStaggerMs, refusedRetryMs } = this.#env.options;
    if (pace === 'stagger') return dialStaggerMs;
    if (pace === 'backoff') {
      this.#failures += 1;
      const { backoffMinMs: baseMs, backoffMaxMs: maxMs } = this.#env.options;
      return Math.round(backoffMs(this.#failures, { baseMs, maxMs }, this.#env.random(maxMs) / maxMs));
    }
    return refusedRetryMs + this.#env.random(Math.ceil(refusedRetryMs / 4) + 1);
  }

  #adopt(channel: Channel): void {
    this.#httpAnswers = 0;
    this.#clearTimer();
    this.#attempt?.cancel();
    this.#attempt = null;
    this.#dropOld();
    // The owner's callback for the end of the old stream may have closed this link.
    if (this.#closed) {
      channel.ws.terminate();
      return;
    }
    const stream: LaneStream = new LaneStream(
      this.#env,
      channel,
      { schedule: this.#owner.schedule, counters: this.#owner.counters },
      {
        heard: () => this.#owner.heard(),
        frame: (frame) => this.#owner.frame(this.lane, frame),
        ended: (cause, detail) => this.#lost(stream, cause, detail),
      },
    );
    this.#stream = stream;
    this.hasPeerStopped = false;
    this.#barred = false;
    this.#env.greeted(channel.hello);
    this.#owner.connected(this.lane);
  }

  /**
   * The peer would not have dialled if the old stream still worked: it has lost it, and this side has not noticed yet.
   */
  #dropOld(): void {
    const old = this.#stream;
    if (old === null) return;
    this.#stream = null;
    this.#env.parted(old.hello);
    this.#owner.disconnected(this.lane, 'closed-by-peer', 'the peer opened a new stream');
    old.close('closed-by-us', CloseCode.replaced, 'replaced by a newer stream');
  }

  #lost(stream: LaneStream, cause: DisconnectCause, detail: string): void {
    if (this.#stream !== stream) return;
    this.#stream = null;
    this.hasPeerStopped = stream.hasPeerStopped;
    this.#env.parted(stream.hello);
    const livedMs = this.#env.clock.now() - stream.openedAt;
    if (livedMs >= this.#env.options.stableAfterMs) this.#failures = 0;
    this.#owner.disconnected(this.lane, cause, detail);
    if (this.#answer !== null || this.#attempt !== null) return;
    this.#dialAt(paceOnLoss(cause, livedMs, this.#env.options.backoffMinMs));
  }

  #clearTimer(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }
}
