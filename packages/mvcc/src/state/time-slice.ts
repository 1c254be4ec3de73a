/**
 * Ends a step by the host's clock. Counts cannot do that: a read may come from memory or from a cold disk, and a change may
 * have no watcher or thousands. The clock decides only where steps end, never a result.
 */

export type Clock = (() => number) | undefined;

const SLICE_MS = 4;
/** The clock is read after this much work, so that a small request never reads it. The unit is the visit of a key. */
const WORK_PER_READING = 128;
/** The work of reading a record, or of calling a sink. */
export const READ_WORK = 16;

export class TimeSlice {
  isOver = false;
  private work = 0;
  /** Null before the first reading. */
  private untilMs: number | null = null;

  /** Without a clock, it is never over. */
  constructor(
    private readonly now: Clock,
    private readonly lengthMs = SLICE_MS,
  ) {}

  restart(): void {
    this.isOver = false;
    this.work = 0;
    this.untilMs = null;
  }

  /** Returns `isOver`. By default, the work is enough to read the clock. */
  spend(work = WORK_PER_READING): boolean {
    this.work += work;
    if (this.work < WORK_PER_READING || this.now === undefined) return this.isOver;
    this.work = 0;
    const nowMs = this.now();
    this.untilMs ??= nowMs + this.lengthMs;
    this.isOver = nowMs >= this.untilMs;
    return this.isOver;
  }
}
