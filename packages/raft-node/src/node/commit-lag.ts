/**
 * How far each voter is behind, in time: how long ago the oldest entry was committed that it has not stored. The measure
 * is relative to the quorum, so slowness that all share is no lag. It is taken in ticks, so neither is a leader's pause.
 */
import type { Status } from '@understudy/raft-core';

/** Beyond this, the older samples are thinned out. */
const MAX_SAMPLES = 1024;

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

export class CommitLag {
  #now = 0;
  #term = 0;
  #commits = new IndexHistory();
  #appends = new IndexHistory();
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
    for (const { id, match, state, recovering } of voters) {
      const lag = this.behindTicks(term, match);
      if (lag <= this.electionTicks || state === 'snapshot' || recovering || !isLive(id)) continue;
      const before = this.#closest.get(id);
      // In entries: while it works through one burst, the age of that burst still grows.
      const backlog = commit - match;
      closest.set(id, before !== undefined && before.backlog <= backlog ? before : { backlog, tick });
    }
    this.#closest = closest;
  }

  behindTicks(term: number, match: number): number {
    return this.#since(term, this.#commits.passedAt(match));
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
  }
}
