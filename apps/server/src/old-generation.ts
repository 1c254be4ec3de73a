/**
 * Sets by how much V8's old generation grows before it is collected. For programs, not for libraries.
 *
 * By itself, V8 collects every few seconds under few writes, with threads that compete with the commits, and lets the
 * heap double under many. A fixed share does not fit either: buffers count as growth, so a small heap is collected ten
 * times a second while a snapshot or large values pass through. So the share is low unless collections are frequent.
 */
import { constants, type NodeGCPerformanceDetail, type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';

type Collection = PerformanceEntry & { readonly detail: NodeGCPerformanceDetail };

/** At 30, the 99th percentile of 1,000 puts a second is 16 ms instead of 11 ms. */
const LEAST_PERCENT = 60;
const MOST_PERCENT = 480;
const FREQUENT_MS = 250;
const RARE_MS = 1000;

/** `intervalMs` is the time between the last two collections. */
export function nextGrowthPercent(percent: number, intervalMs: number): number {
  if (intervalMs < FREQUENT_MS) return Math.min(MOST_PERCENT, 2 * percent);
  return intervalMs > RARE_MS ? LEAST_PERCENT : percent;
}

export function paceOldGeneration(): void {
  let percent = LEAST_PERCENT;
  let collectedAtMs = Number.NEGATIVE_INFINITY;
  setFlagsFromString(`--heap-growing-percent=${percent}`);
  new PerformanceObserver((collections) => {
    for (const { detail, startTime } of collections.getEntries() as Collection[]) {
      if (detail.kind !== constants.NODE_PERFORMANCE_GC_MAJOR) continue;
      percent = nextGrowthPercent(percent, startTime - collectedAtMs);
      collectedAtMs = startTime;
      setFlagsFromString(`--heap-growing-percent=${percent}`);
    }
  }).observe({ entryTypes: ['gc'] });
}
