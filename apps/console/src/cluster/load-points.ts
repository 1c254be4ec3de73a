// Adds up the samples of the members to the load of the cluster. Pure.
import type { MemberSample, MemberSeries } from '@understudy/protocol';

export interface LoadPoint {
  readonly timeMs: number;
  readonly writesPerSecond: number;
  readonly readsPerSecond: number;
  /** The mean over all calls; undefined if there was none. */
  readonly writeMs: number | undefined;
  readonly readMs: number | undefined;
  /** The largest, in entries. */
  readonly lag: number;
}

/** Oldest first. */
export function loadPoints(series: readonly MemberSeries[]): LoadPoint[] {
  const byTime = new Map<number, MemberSample[]>();
  for (const sample of series.flatMap(({ samples }) => samples)) {
    byTime.set(sample.timeMs, [...(byTime.get(sample.timeMs) ?? []), sample]);
  }
  return [...byTime].map(([timeMs, samples]) => pointOf(timeMs, samples)).sort((a, b) => a.timeMs - b.timeMs);
}

function pointOf(timeMs: number, samples: readonly MemberSample[]): LoadPoint {
  const sum = (of: (sample: MemberSample) => number): number => samples.reduce((total, each) => total + of(each), 0);
  const rate = (calls: 'writes' | 'reads'): number => sum((each) => (1000 * each[calls]) / Math.max(1, each.spanMs));
  const meanMs = (calls: 'writes' | 'reads', us: 'writeUs' | 'readUs'): number | undefined => {
    const all = sum((each) => each[calls]);
    return all === 0 ? undefined : sum((each) => each[calls] * each[us]) / all / 1000;
  };
  return {
    timeMs,
    writesPerSecond: rate('writes'),
    readsPerSecond: rate('reads'),
    writeMs: meanMs('writes', 'writeUs'),
    readMs: meanMs('reads', 'readUs'),
    lag: Math.max(...samples.map(({ lag }) => lag)),
  };
}
