/** The figures of a scenario: the same of two sides, taken in turns, so that the ratios hold on a busy machine. */
import { median } from './latencies.js';

/** What a figure says. */
export interface Measure {
  readonly name: string;
  readonly unit: string;
  readonly better: 'more' | 'less';
}

/** A figure of all runs. */
export interface Line extends Measure {
  /** Medians of the first side, and of the second if that was measured. */
  readonly ours: number;
  readonly theirs?: number;
  /** Ours to theirs in each pair of runs; null without a pair. */
  readonly ratio: { readonly median: number; readonly lowest: number; readonly highest: number } | null;
}

/** The requests of a load that failed, in all runs together. */
export interface Failures {
  readonly name: string;
  ours: number;
  theirs: number;
}

export class Comparison {
  readonly sides: readonly [ours: string, theirs: string];
  readonly #values = new Map<string, { measure: Measure; ours: number[]; theirs: number[] }>();
  readonly #failures = new Map<string, Failures>();

  constructor(ours = 'understudy', theirs = 'etcd') {
    this.sides = [ours, theirs];
  }

  add(side: string, measure: Measure, value: number): void {
    const found = this.#values.get(measure.name) ?? { measure, ours: [], theirs: [] };
    found[this.#whose(side)].push(value);
    this.#values.set(measure.name, found);
  }

  addFailures(side: string, name: string, count: number): void {
    if (count === 0) return;
    const found = this.#failures.get(name) ?? { name, ours: 0, theirs: 0 };
    found[this.#whose(side)] += count;
    this.#failures.set(name, found);
  }

  lines(): Line[] {
    return [...this.#values.values()].map(({ measure, ours, theirs }) => {
      const ratios = ours.flatMap((value, run) => {
        const other = theirs[run];
        return other === undefined || other === 0 ? [] : [value / other];
      });
      const ratio =
        ratios.length === 0
          ? null
          : { median: median(ratios), lowest: Math.min(...ratios), highest: Math.max(...ratios) };
      return { ...measure, ours: median(ours), ...(theirs.length > 0 && { theirs: median(theirs) }), ratio };
    });
  }

  failures(): Failures[] {
    return [...this.#failures.values()];
  }

  #whose(side: string): 'ours' | 'theirs' {
    return side === this.sides[0] ? 'ours' : 'theirs';
  }
}
