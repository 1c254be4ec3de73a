/** Finds the end of a restore to a time among the records of a chain, and notices if their times cannot decide it. */
import type { Backup } from '../format/names.js';
import type { Caveats } from '../format/notes.js';

export interface Stamp extends Caveats {
  readonly timeMs: number;
}

/** Members' clocks may differ by this much without counting as stepped. */
const SKEW_MS = 1000;

export class TimeLimit {
  readonly timeMs: number;
  /** The stamps of the last change that is restored, and of the first that is not. */
  #before: Stamp | null = null;
  #after: Stamp | null = null;
  #isOutOfOrder = false;
  /** The last revision whose time is as uncertain as that of the first one left out. */
  uncertainRevision = 0;

  constructor(timeMs: number) {
    this.timeMs = timeMs;
  }

  get isReached(): boolean {
    return this.#after !== null;
  }

  /** A change that was left out may have been made before the time. */
  get isUnknown(): boolean {
    return this.#after?.late === true;
  }

  /** Whether a change of keys or settings is restored. Only the last backup of a chain may end the restore. */
  admits(stamp: Stamp, revision: number, mayEnd: boolean): boolean {
    if (this.#after === null && (stamp.timeMs <= this.timeMs || !mayEnd)) {
      this.#isOutOfOrder ||= stamp.timeMs > this.timeMs + SKEW_MS;
      this.#before = stamp;
      return true;
    }
    this.#after ??= stamp;
    this.#isOutOfOrder ||= stamp.timeMs < this.#after.timeMs - SKEW_MS;
    if (stamp.late) this.uncertainRevision = revision;
    return false;
  }

  /** Whether a clock was stepped around the time. `backups` are all of the timeline, `last` the end of the chain. */
  isAmbiguous(backups: readonly Backup[], last: Backup): boolean {
    if (this.timeMs === Infinity) return false;
    const floorMs = (this.#after?.timeMs ?? this.timeMs) - SKEW_MS;
    const contradicts = ({ index, timeMs }: Backup): boolean =>
      index > last.index ? timeMs < floorMs : index < last.index && timeMs > this.timeMs + SKEW_MS;
    return this.#isOutOfOrder || !!this.#before?.stepped || !!this.#after?.stepped || backups.some(contradicts);
  }
}
