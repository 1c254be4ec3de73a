/** The figures of a scenario: the same of two sides, from runs in turns or from spans at the same moment. */
import { median } from './latencies.js';

/** What a figure says. */
export interface Measure {
  readonly name: string;
  readonly unit: string;
  readonly better: 'more' | 'less';
}

/** A figure of all runs or spans. */
export interface Line extends Measure {
  /** The figure of the first side, and of the second if that was measured. */
  readonly ours: number;
  readonly theirs?: number;
  /** Ours to theirs, with the extremes of the single pairs; null without a pair. */
  readonly ratio: { readonly overall: number; readonly lowest: number; readonly highest: number } | null;
}

/** The requests of a load that failed, in all runs together. */
export interface Failures {
  readonly name: string;
  ours: number;
  theirs: number;
}

interface Series {
  readonly measure: Measure;
  readonly ours: number[];
  readonly theirs: number[];
  /** The length of each span; empty if the values are those of runs. */
  readonly spansMs: number[];
}

export class Comparison {
  readonly sides: readonly [ours: string, theirs: string];
  readonly #series = new Map<string, Series>();
  readonly #failures = new Map<string, Failures>();

  constructor(ours = 'understudy', theirs = 'etcd') {
    this.sides = [ours, theirs];
  }

  /** Adds the figure of a run. The median of the runs counts. */
  add(side: string, measure: Measure, value: number): void {
    this.#seriesOf(measure)[this.#whose(side)].push(value);
  }

  /** Adds the figure of a span. The mean over time counts, since a median would hide periodic background work. */
  addSpan(side: string, measure: Measure, value: number, spanMs: number): void {
    this.add(side, measure, value);
    if (this.#whose(side) === 'ours') this.#seriesOf(measure).spansMs.push(spanMs);
  }

  addFailures(side: string, name: string, count: number): void {
    if (count === 0) return;
    const found = this.#failures.get(name) ?? { name, ours: 0, theirs: 0 };
    found[this.#whose(side)] += count;
    this.#failures.set(name, found);
  }

  lines(): Line[] {
    return [...this.#series.values()].map(lineOf);
  }

  failures(): Failures[] {
    return [...this.#failures.values()];
  }

  #seriesOf(measure: Measure): Series {
    const series = this.#series.get(measure.name) ?? { measure, ours: [], theirs: [], spansMs: [] };
    this.#series.set(measure.name, series);
    return series;
  }

  #whose(side: string): 'ours' | 'theirs' {
    return side === this.sides[0] ? 'ours' : 'theirs';
  }
}

function lineOf({ measure, ours, theirs, spansMs }: Series): Line {
  const inSpans = spansMs.length > 0;
  const average = (values: readonly number[]): number => (inSpans ? weightedMean(values, spansMs) : median(values));
  const figures = { ...measure, ours: average(ours), ...(theirs.length > 0 && { theirs: average(theirs) }) };
  const ratios = ours.flatMap((value, index) => {
    const other = theirs[index];
    return other === undefined || other === 0 ? [] : [value / other];
  });
  if (ratios.length === 0) return { ...figures, ratio: null };
  const overall = inSpans ? average(ours) / average(theirs) : median(ratios);
  return { ...figures, ratio: { overall, lowest: Math.min(...ratios), highest: Math.max(...ratios) } };
}

function weightedMean(values: readonly number[], weights: readonly number[]): number {
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  return values.reduce((sum, value, index) => sum + value * (weights[index] as number), 0) / total;
}
