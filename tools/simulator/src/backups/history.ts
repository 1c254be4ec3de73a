/** Every state that one cluster has had, with the true time at which its first member reached it. */
import { type Contents, differences } from './contents.js';

export interface Moment extends Contents {
  readonly atMs: number;
}

/** The wall clock of one member is wrong by `offsetMs` during this span. */
interface WrongClock {
  readonly machine: string;
  readonly offsetMs: number;
  readonly fromMs: number;
  toMs: number;
}

export class History {
  constructor(
    /** Oldest first. Neighbours differ. */
    readonly moments: Moment[] = [],
    /** The last log entry that any member has applied. */
    private index = -1,
    private readonly wrongClocks: WrongClock[] = [],
  ) {}

  /** A member has the state after this entry. */
  record(index: number, atMs: number, read: () => Contents): void {
    if (index <= this.index) return;
    this.index = index;
    const [last, contents] = [this.moments.at(-1), read()];
    if (last === undefined || differences(last, contents).length > 0) this.moments.push({ ...contents, atMs });
  }

  /** The history of a cluster that starts from a copy of the present disks. */
  fork(): History {
    return new History([...this.moments], this.index, structuredClone(this.wrongClocks));
  }

  recordClock(machine: string, offsetMs: number, atMs: number): void {
    for (const clock of this.wrongClocks) if (clock.machine === machine) clock.toMs = Math.min(clock.toMs, atMs);
    if (offsetMs !== 0) this.wrongClocks.push({ machine, offsetMs, fromMs: atMs, toMs: Infinity });
  }

  /** The true times at which any clock showed this one. A clock that jumped over it has not shown it. */
  whenShown(shownMs: number): number[] {
    const wrong = this.wrongClocks.filter(
      ({ fromMs, offsetMs, toMs }) => fromMs + offsetMs <= shownMs && shownMs <= toMs + offsetMs,
    );
    return [shownMs, ...wrong.map(({ offsetMs }) => shownMs - offsetMs)];
  }

  /** Users and leases change without a new revision, so there may be several. */
  atRevision(revision: number): Moment[] {
    return this.moments.filter((moment) => moment.revision === revision);
  }

  /** The states that the cluster had at any time of this span. */
  between(fromMs: number, toMs: number): Moment[] {
    return this.moments.filter(({ atMs }, at) => atMs <= toMs && (this.moments[at + 1]?.atMs ?? Infinity) > fromMs);
  }
}
