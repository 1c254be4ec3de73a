/**
 * A change of very many keys, made in steps, so that the process can do other work in between. It is still atomic:
 * until the last step is done, readers see the revision before it, compaction waits, and nothing else may be applied or
 * flushed.
 */

import { isDamagedRecord, MvccError } from '../contracts/mvcc-error.js';
import type { KvState } from './kv-state.js';
import { type Clock, READ_WORK, TimeSlice } from './time-slice.js';

/** Changes of fewer keys are made in one step. */
export const LONG_KEYS = 4000;
/** Keys visited in a step, which then takes two or three milliseconds. */
export const STEP_KEYS = 2000;

/** Fewer if their values are read: the store may have to. */
export const STEP_READS = 500;

/** Each `yield` ends a step. A step that yields an error has met a damaged record, and the next one reads it again. */
export type Steps<Result> = Generator<MvccError | undefined, Result>;

/** The error of a damaged record, to be yielded. Any other is thrown. */
export function asDamagedRecord(error: unknown): MvccError {
  if (isDamagedRecord(error)) return error;
  throw error;
}

/** Starts the steps again after a damaged record. They must have changed nothing by then. */
export function* retrying<Result>(start: () => Steps<Result>): Steps<Result> {
  for (;;) {
    try {
      return yield* start();
    } catch (error) {
      yield asDamagedRecord(error);
    }
  }
}

/** Spreads work over steps that consists of many short parts, as a transaction does. */
export class Pace {
  private keys = 0;
  private readonly slice: TimeSlice;

  constructor(now: Clock) {
    this.slice = new TimeSlice(now);
  }

  /** Counts visits of keys, or reads, which cost more. True if the step has done its share, and must end. */
  isDue(work: 'visit' | 'read', count = 1): boolean {
    this.keys += work === 'visit' ? count : (count * STEP_KEYS) / STEP_READS;
    if (this.keys < STEP_KEYS && !this.slice.spend(work === 'visit' ? count : count * READ_WORK)) return false;
    this.slice.restart();
    this.keys = 0;
    return true;
  }
}

export function* noSteps(): Steps<void> {
  // There is nothing to do.
}

/** Runs all steps. */
export function atOnce<Result>(steps: Steps<Result>): Result {
  const step = untilPause(steps, undefined);
  if (step.done === true) return step.value;
  throw step.value;
}

/** Runs the steps up to the last one, to one that meets a damaged record, or until a slice of time is over. */
export function untilPause<Result>(steps: Steps<Result>, now: Clock): IteratorResult<MvccError | undefined, Result> {
  let slice: TimeSlice | undefined;
  for (;;) {
    const step = steps.next();
    if (step.done === true || step.value !== undefined) return step;
    slice ??= new TimeSlice(now);
    if (slice.spend()) return step;
  }
}

/** While a long change is in progress, only reads are allowed. */
export function assertNoLongChange(state: KvState): void {
  if (state.paused) throw new MvccError('misuse', 'a long change is not done yet');
}

/** The result of a short change, which is done, or a long change to continue. */
export type MaybeLong<Result> = Result | LongChange<Result>;

export class LongChange<Result> {
  private readonly unpin: () => void;

  constructor(
    private readonly state: KvState,
    private steps: Steps<Result>,
    released: () => void,
  ) {
    this.unpin = state.pins.pinIndex(released);
    state.paused = true;
  }

  /**
   * Null if there is more to do. Must not be called again after it returned the result. Throws the errors of a read.
   * After MvccError `damaged-record`, the change is still in progress, and the next call reads that record again.
   */
  step(): { readonly result: Result } | null {
    const { state } = this;
    state.paused = false;
    const { done, value } = this.steps.next();
    if (done !== true) {
      state.paused = true;
      if (value !== undefined) throw value;
      return null;
    }
    this.unpin();
    return { result: value as Result };
  }

  /** Calls `onDone` with the result, in the last step. Returns this. */
  whenDone(onDone: (result: Result) => void): this {
    this.steps = followedBy(this.steps, onDone);
    return this;
  }
}

function* followedBy<Result>(steps: Steps<Result>, onDone: (result: Result) => void): Steps<Result> {
  const result = yield* steps;
  onDone(result);
  return result;
}
