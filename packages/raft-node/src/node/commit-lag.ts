/**
 * How far each voter is behind, in time: how long ago the oldest entry was committed that it has not stored. The measure
 * is relative to the quorum, so slowness that all share is no lag. It is taken in ticks, so neither is a leader's pause.
 */
import type { Status } from '@understudy/raft-core';

/** Beyond this, the older samples are thinned out. */
const MAX_SAMPLES = 1024;
/** For so many election timeouts without writes, a voter that was late twice in a row is still taken for late. */
const HELD_TIMEOUTS = 60;

/** When a growing index reached its values. */
class IndexHistory {
  // Ascending in both fields.
  #samples: { readonly index: number; readonly tick: number }[] = [];

  /** `floor` is the lowest index that will be asked about. */
  record(index: number, tick: number, floor: number): void {
    if (index !== this.#samples.at(-1)?.index) this.#samples.push({ index, tick });
    const thinned = this.#samples.length > MAX_SAMPLES ? MAX_SAMPLES / 2 : 0;
    this.#samples = this.#samples.filter((sample, at) => sample.index > floor && (at >= thinned || at % 2 === 0));
  }

  /** Undefined if it has not passed that index. */
  passedAt(index: number): number | undefined {
    return this.#samples.find((sample) => sample.index > index)?.tick;
  }
}

/** The lag of one voter rises and falls with its syncs, and is 0 between rare writes. This keeps it steady. */
class PeakLag {
  #match = 0;
  // Since it last stored entries and was then within an election timeout.
  #peak = 0;
  // The peak before that.
  #previous = 0;
  // Until this tick, `previous` still counts.
  #heldUntil = 0;

  constructor(private readonly electionTicks: number) {}

  observe(lag: number, match: number, tick: number): void {
    if (match !== this.#match && lag <= this.electionTicks) {
      const wasLateTwice = Math.min(this.#peak, this.#previous) > this.electionTicks;
      this.#heldUntil = wasLateTwice ? tick + HELD_TIMEOUTS * this.electionTicks : 0;
      this.#previous = this.#peak;
      this.#peak = 0;
    }
    this.#match = match;
    this.#peak = Math.max(this.#peak, lag);
  }

  at(tick: number): number {
    return Math.max(this.#peak, tick < this.#heldUntil ? this.#previous : 0);
  }
}

export class CommitLag {
  #now = 0;
  #term = 0;
  #commits = new IndexHistory();
  #appends = new IndexHistory();
  // Of the voters that answer.
  #peaks: ReadonlyMap<number, PeakLag> = new Map();
  // For each voter that answers and is over an election timeout behind: its smallest backlog since then, and when.
  #closest: ReadonlyMap<number, { readonly backlog: number; readonly tick: number }> = new Map();

  constructor(private readonly electionTicks: number) {}

  /** Only while this member leads. */
  tick({ term, commit, lastIndex, progress }: Status, isLive: (id: number) => boolean): void {
    const tick = ++this.#now;
    if (term !== this.#term) this.#restart(term);
    const voters = progress.filter(({ isLearner }) => !isLearner);
    this.#commits.record(commit, tick, Math.min(...voters.map(({ match }) => match)));
    this.#appends.record(lastIndex, tick, commit);
    const closest = new Map<number, { backlog: number; tick: number }>();
    const peaks = new Map<number, PeakLag>();
    for (const { id, match, state, recovering } of voters) {
      const lag = this.behindTicks(term, match);
      if (state === 'snapshot' || recovering || !isLive(id)) continue;
      const peak = this.#peaks.get(id) ?? new PeakLag(this.electionTicks);
      peak.observe(lag, match, tick);
      peaks.set(id, peak);
      if (lag <= this.electionTicks) continue;
      const before = this.#closest.get(id);
      // In entries: while it works through one burst, the age of that burst still grows.
      const backlog = commit - match;
      closest.set(id, before !== undefined && before.backlog <= backlog ? before : { backlog, tick });
    }
    this.#closest = closest;
    this.#peaks = peaks;
  }

  behindTicks(term: number, match: number): number {
    return this.#since(term, this.#commits.passedAt(match));
  }

  peakTicks(term: number, id: number): number {
    return term === this.#term ? (this.#peaks.get(id)?.at(this.#now) ?? 0) : 0;
  }

  notGainingTicks(term: number, id: number): number {
    return this.#since(term, this.#closest.get(id)?.tick);
  }

  uncommittedTicks(term: number, commit: number): number {
    return this.#since(term, this.#appends.passedAt(commit));
  }

  #since(term: number, tick: number | undefined): number {
    return term === this.#term && tick !== undefined ? this.#now - tick : 0;
  }

  #restart(term: number): void {
    this.#term = term;
    this.#commits = new IndexHistory();
    this.#appends = new IndexHistory();
    this.#closest = new Map();
    this.#peaks = new Map();
  }
}
