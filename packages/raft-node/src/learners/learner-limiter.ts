/**
 * Limits the total rate of snapshots and entries to all learners, so that writes keep their latency. At each tick the
 * leader compares its slowest commit with the usual latency. If it took more than twice as long, and at least a quarter
 * of a tick, the rate is halved; otherwise it rises by a tenth. The usual latency is measured while learners are sent
 * nothing, or too little to have an effect. Commits that are slow now and then belong to it: it rises fast and falls
 * slowly.
 *
 * Only entries that are committed before they are sent count, so a learner that keeps up is not limited. Voters are
 * never limited.
 */
import { type Entry, entriesSize, entrySize, type Message, type RawNode, StateType } from '@understudy/raft-core';

export interface LearnerLimits {
  readonly learnerBytesPerSecond: number;
  readonly learnerMinBytesPerSecond: number;
  readonly learnerCommitLatencyMs: number;
  readonly heartbeatIntervalMs: number;
}

export interface LearnerLimiterDeps {
  readonly raw: RawNode;
  readonly learners: () => readonly number[];
  /** A snapshot is on its way to a learner. */
  readonly isSending: () => boolean;
  /** The part of the rate that this learner may use. */
  readonly shareOf: (id: number) => number;
  readonly isLive: (id: number) => boolean;
  /** Milliseconds, monotonic. */
  readonly now: () => number;
}

const TOLERATED = 2;
/** A commit within this part of a tick is fast enough. Otherwise the calmest cluster would make the slowest copies. */
const FAST_ENOUGH = 1 / 4;
const RISE = 1.1;
/** The weight of the latest tick in the usual latency, if it was slower than usual and if not. */
const SLOWER_WEIGHT = 1 / 2;
const FASTER_WEIGHT = 1 / 20;
/** The weight of the latest append in the size of an entry. */
const ENTRY_WEIGHT = 1 / 4;
/** Below this multiple of the lowest rate, learners have no effect on commits. */
const LOW = 2;
/** The share of the rate for learners that catch up by log, while a snapshot takes all of it. */
const LOG_SHARE = 1 / 4;
/** The lowest rate, as a multiple of the growth of the log: at a lower one, a learner would never catch up. */
const ARRIVING = 2;
/** Bytes of entries that are sent in one turn: between two parts, the leader's own commits continue. */
const PIECE_BYTES = 32 * 1024;
/** The bytes a second below which no share falls. A slower snapshot would look stalled to its receiver. */
const MIN_SHARE_RATE = 64 * 1024;
/** Shorter waits would need more timers than they are worth. */
const LEAST_WAIT_MS = 5;

export class LearnerLimiter {
  #rate: number;
  // The time at which the rate limit allows the next bytes.
  #paidAt = 0;
  // 0 before the first write.
  #usualMs = 0;
  // The slowest commit since the last tick.
  #slowestMs = 0;
  // The entry whose commit is awaited, and since when; 0 for none.
  #awaited = 0;
  #awaitedSince = 0;
  // A learner was sent committed entries since the last tick.
  #fedLog = false;
  // The size of an entry, smoothed.
  #entryBytes = 0;
  // The log's last index at the last tick.
  #lastIndex = 0;

  constructor(
    private readonly deps: LearnerLimiterDeps,
    private readonly limits: LearnerLimits,
  ) {
    this.#rate = limits.learnerBytesPerSecond;
  }

  /** Bytes a second. */
  get rate(): number {
    return this.#rate;
  }

  /** For a voter that sends a snapshot on the leader's behalf: the leader sets the rate. */
  follow(bytesPerSecond: number): void {
    this.#rate = Math.min(this.limits.learnerBytesPerSecond, Math.max(MIN_SHARE_RATE, bytesPerSecond));
  }

  /** Counts sent bytes; returns the wait before more may be sent, in milliseconds. */
  spend(bytes: number): number {
    const now = this.deps.now();
    this.#paidAt = Math.max(this.#paidAt, now - this.limits.heartbeatIntervalMs) + (bytes * 1000) / this.#rate;
    const waitMs = this.#paidAt - now;
    return waitMs < LEAST_WAIT_MS ? 0 : waitMs;
  }

  /** Like `spend`, for the snapshot of one learner, which may have only a share of the rate. */
  spendOn(learner: number, bytes: number): number {
    const share = this.deps.shareOf(learner);
    const waitMs = this.spend(bytes);
    return share === 1 ? waitMs : Math.max(waitMs, (bytes * 1000) / Math.max(MIN_SHARE_RATE, this.#rate * share));
  }

  /** An append of this leader is about to be sent. */
  onAppend({ to, entries }: Message): void {
    const { learners, raw } = this.deps;
    const first = entries[0] as Entry | undefined;
    if (first === undefined) return;
    this.#entryBytes += (entrySize(first) - this.#entryBytes) * (this.#entryBytes === 0 ? 1 : ENTRY_WEIGHT);
    if (first.index > raw.commitIndex || !learners().includes(to)) return;
    this.spend(entriesSize(entries));
    this.#fedLog = true;
  }

  /** After each turn of the event loop. */
  observe(): void {
    const { now, raw } = this.deps;
    if (raw.state !== StateType.Leader) return;
    if (this.#awaited > 0 && raw.commitIndex >= this.#awaited) {
      this.#slowestMs = Math.max(this.#slowestMs, now() - this.#awaitedSince);
      this.#awaited = 0;
    }
    if (this.#awaited === 0 && raw.lastIndex > raw.commitIndex) {
      this.#awaited = raw.lastIndex;
      this.#awaitedSince = now();
    }
    if (this.#fedLog) this.#allow(PIECE_BYTES, PIECE_BYTES, 0);
  }

  tick(): void {
    const { isSending, now, raw } = this.deps;
    const slowestMs = Math.max(this.#slowestMs, this.#awaited > 0 ? now() - this.#awaitedSince : 0);
    const grownBytes = (raw.lastIndex - this.#lastIndex) * this.#entryBytes;
    const isFeeding = this.#fedLog || this.#paidAt > now() || isSending();
    this.#lastIndex = raw.lastIndex;
    this.#slowestMs = 0;
    this.#fedLog = false;
    if (raw.state !== StateType.Leader) {
      this.#awaited = 0;
      this.#usualMs = 0;
      return;
    }
    const { heartbeatIntervalMs, learnerBytesPerSecond } = this.limits;
    const least = this.#bounded((grownBytes * ARRIVING * 1000) / heartbeatIntervalMs);
    if (slowestMs > 0 && (!isFeeding || this.#rate < LOW * least)) this.#learnUsual(slowestMs);
    const next = isFeeding ? this.#rate * (this.#isSlow(slowestMs) ? 1 / 2 : RISE) : learnerBytesPerSecond;
    this.#rate = this.#bounded(Math.max(least, next));
    // Without writes no commit is delayed, and there may be no turn before the next tick.
    this.#allow(0, slowestMs > 0 ? PIECE_BYTES : Number.POSITIVE_INFINITY, isSending() ? LOG_SHARE : 0);
  }

  #learnUsual(latencyMs: number): void {
    const weight = latencyMs > this.#usualMs ? SLOWER_WEIGHT : FASTER_WEIGHT;
    this.#usualMs += (latencyMs - this.#usualMs) * (this.#usualMs === 0 ? 1 : weight);
  }

  /** While a voter is silent, a learner may have to replace it: then only the absolute limit counts. */
  #isSlow(latencyMs: number): boolean {
    const { heartbeatIntervalMs, learnerCommitLatencyMs } = this.limits;
    if (latencyMs > learnerCommitLatencyMs) return true;
    if (latencyMs < heartbeatIntervalMs * FAST_ENOUGH) return false;
    return this.#usualMs > 0 && latencyMs > this.#usualMs * TOLERATED && !this.#lacksVoter();
  }

  #lacksVoter(): boolean {
    const { isLive, raw } = this.deps;
    const { id: self, progress } = raw.status();
    return progress.some(({ id, isLearner }) => id !== self && !isLearner && !isLive(id));
  }

  /**
   * Lets each learner have as much more of the log as the rate allows by now, at least the part `share` of a tick, at most
   * `most`; nothing if that is less than `least`.
   */
  #allow(least: number, most: number, share: number): void {
    const { learners, now, raw, shareOf } = this.deps;
    const { heartbeatIntervalMs } = this.limits;
    const forMs = Math.max(heartbeatIntervalMs * share, Math.min(now() - this.#paidAt, heartbeatIntervalMs));
    const bytes = forMs <= 0 ? 0 : Math.ceil((forMs * this.#rate) / 1000);
    if (bytes < least) return;
    for (const id of learners()) raw.allowCatchUp(id, Math.ceil(Math.min(bytes, most) * shareOf(id)));
  }

  #bounded(rate: number): number {
    const { learnerBytesPerSecond: most, learnerMinBytesPerSecond: least } = this.limits;
    return Math.min(most, Math.max(least, Math.floor(rate)));
  }
}
