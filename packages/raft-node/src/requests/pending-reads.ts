/**
 * Linearizable reads (dissertation, section 6.4). All waiting reads join one round, the leader confirms it, and they
 * are answered when the local state has reached the confirmed index. A read joins only a round that is not requested
 * yet: an index that was fixed before the read began may be older than a write that was acknowledged before it. For the
 * same reason numbers never match those of an earlier process. A retry keeps the round's number: its readers are older
 * than every attempt, so the answer to any attempt serves them.
 */
import { RaftNodeError, type RaftNodeErrorCode } from '../contracts/errors.js';
import { type TimerWheel, Waiter } from './timer-wheel.js';

export type ReadDone = (error: RaftNodeError | null, index: number) => void;

/** Whether a read waits for the commit index or for the applied index. */
export type ReadStage = 'committed' | 'applied';

export class PendingRead extends Waiter {
  ended = false;

  constructor(
    private readonly reads: PendingReads,
    readonly stage: ReadStage,
    readonly done: ReadDone,
  ) {
    super();
  }

  override end(code: RaftNodeErrorCode, why: string, cause?: unknown): void {
    this.reads.refuse(this, code, why, cause);
  }
}

/** Reads that are answered together. */
interface Round {
  readers: PendingRead[];
  readonly number: number;
  askedTicks: number;
}

interface ConfirmedRound {
  readonly readers: readonly PendingRead[];
  readonly index: number;
}

/**
 * Beyond this many unanswered rounds, one is opened per tick. So under load rounds become larger, not more, and on a long
 * link no read waits for the round trip of an earlier one.
 */
const EAGER_ROUNDS = 4;

const STAGES: readonly ReadStage[] = ['committed', 'applied'];

export interface ReadLimits {
  readonly maxPendingReads: number;
  readonly retryTicks: number;
  readonly leaderWaitTicks: number;
}

export class PendingReads {
  // Readers of the round that is not requested yet.
  #waiting: PendingRead[] = [];
  // No Map, for the reason in numbered-list.ts. Replaced and never changed, so that a loop may forget rounds.
  #asked: readonly Round[] = [];
  // Rounds that wait for this member to catch up.
  readonly #confirmed: Record<ReadStage, ConfirmedRound[]> = { committed: [], applied: [] };
  // Number of readers in all three.
  #count = 0;
  #lastNumber: number;
  #openedInTick = false;
  // Ticks since a leader was known.
  #leaderlessTicks = Number.POSITIVE_INFINITY;

  /** `run` is random in [0, 2^32): the upper part of this run's request numbers. */
  constructor(
    run: number,
    private readonly wheel: TimerWheel,
    private readonly limits: ReadLimits,
  ) {
    this.#lastNumber = run * 2 ** 20;
  }

  get count(): number {
    return this.#count;
  }

  /** True when a round can be asked. */
  get due(): boolean {
    return this.#waiting.length > 0 && (this.#asked.length < EAGER_ROUNDS || !this.#openedInTick);
  }

  add(stage: ReadStage, ticks: number, done: ReadDone): PendingRead | null {
    if (this.#count >= this.limits.maxPendingReads) {
      done(new RaftNodeError('overloaded', `${this.#count} reads are waiting`), 0);
      return null;
    }
    const read = new PendingRead(this, stage, done);
    this.#waiting.push(read);
    this.#count++;
    this.wheel.add(read, ticks);
    return read;
  }

  /** Opens a round with everything that waits, and returns the number to ask the core with. */
  open(): number {
    const round: Round = { readers: this.#waiting, number: ++this.#lastNumber, askedTicks: 0 };
    this.#waiting = [];
    this.#asked = [...this.#asked, round];
    this.#openedInTick = true;
    return round.number;
  }

  /** The leader's answer: the round with that number may be read when `index` is applied. */
  confirm(number: number, index: number, applied: number): void {
    const round = this.#asked.find((asked) => asked.number === number);
    if (round === undefined) return;
    this.#forget(round);
    if (index <= applied) this.#resolve(round.readers, applied);
    else for (const stage of STAGES) this.#hold(round, stage, index);
  }

  reached(stage: ReadStage, index: number): void {
    const rounds = this.#confirmed[stage];
    if (rounds.length === 0) return;
    const ready = rounds.filter((round) => round.index <= index);
    if (ready.length === 0) return;
    this.#confirmed[stage] = rounds.filter((round) => round.index > index);
    for (const round of ready) this.#resolve(round.readers, index);
  }

  /** The numbers of the rounds to retry: those that were asked `retryTicks` ago. */
  tick(): number[] {
    this.#openedInTick = false;
    for (const stage of STAGES) this.#dropAbandoned(stage);
    this.#leaderlessTicks = 0;
    const numbers: number[] = [];
    for (const round of this.#asked) {
      if (++round.askedTicks >= this.limits.retryTicks) this.#askAgain(round, numbers);
    }
    return numbers;
  }

  /** There is no leader to ask again: rounds that have waited an election's length for one are refused. */
  tickWithoutLeader(): void {
    this.#leaderlessTicks++;
    for (const round of this.#asked) {
      if (++round.askedTicks < this.limits.leaderWaitTicks) continue;
      this.#forget(round);
      for (const read of round.readers) this.refuse(read, 'no-leader', 'the leader is gone');
    }
  }

  /** The numbers of all rounds: the leader that was asked is no longer the leader. */
  leaderChanged(): number[] {
    this.#leaderlessTicks = 0;
    return this.retryAll();
  }

  /** The numbers of all unanswered rounds, which the caller must ask again. */
  retryAll(): number[] {
    const numbers: number[] = [];
    for (const round of this.#asked) this.#askAgain(round, numbers);
    return numbers;
  }

  /** There is no leader. New reads wait for the election that follows its loss; after that, they are refused at once. */
  refuseUnlessElecting(): void {
    if (this.#leaderlessTicks >= this.limits.leaderWaitTicks) this.#refuseWaiting('no-leader', 'no leader is known');
  }

  refuseAll(code: RaftNodeErrorCode, why: string, cause?: unknown): void {
    const rounds = [...this.#asked, ...this.#confirmed.committed, ...this.#confirmed.applied];
    this.#asked = [];
    for (const stage of STAGES) this.#confirmed[stage] = [];
    this.#refuseWaiting(code, why);
    for (const round of rounds) for (const read of round.readers) this.refuse(read, code, why, cause);
  }

  refuse(read: PendingRead, code: RaftNodeErrorCode, why: string, cause?: unknown): void {
    if (!this.#end(read)) return;
    read.done(new RaftNodeError(code, why, { cause }), 0);
  }

  #refuseWaiting(code: RaftNodeErrorCode, why: string): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const read of waiting) this.refuse(read, code, why);
  }

  #askAgain(round: Round, numbers: number[]): void {
    round.readers = round.readers.filter((read) => !read.ended);
    if (round.readers.length === 0) {
      this.#forget(round);
      return;
    }
    round.askedTicks = 0;
    numbers.push(round.number);
  }

  #hold(round: Round, stage: ReadStage, index: number): void {
    const readers = round.readers.filter((read) => read.stage === stage);
    if (readers.length > 0) this.#confirmed[stage].push({ readers, index });
  }

  /** While the disk stalls, rounds whose readers have all timed out would accumulate. */
  #dropAbandoned(stage: ReadStage): void {
    this.#confirmed[stage] = this.#confirmed[stage].filter(({ readers }) => readers.some((read) => !read.ended));
  }

  #forget(round: Round): void {
    this.#asked = this.#asked.filter((asked) => asked !== round);
  }

  #resolve(readers: readonly PendingRead[], index: number): void {
    for (let i = 0; i < readers.length; i++) {
      const read = readers[i] as PendingRead;
      if (this.#end(read)) read.done(null, index);
    }
  }

  #end(read: PendingRead): boolean {
    if (read.ended) return false;
    read.ended = true;
    this.#count--;
    this.wheel.remove(read);
    return true;
  }
}
