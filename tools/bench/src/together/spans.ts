/**
 * Measures all sides at the same moment, under the same fixed load. The speed of a shared machine drifts, and here the
 * drift affects them alike.
 */
import { TestCluster } from '@understudy/testbed';
import type { Comparison } from '../comparison.js';
import type { Side } from '../pairs.js';
import { print } from '../print.js';
import { peakMemoryMb, totalCpuMs } from '../process-usage.js';
import { QUIET } from '../server-flags.js';
import { shown } from '../table.js';

export const SPAN_SECONDS = 15;

export interface TogetherOptions {
  readonly sides: readonly Side[];
  /** How long a steady load is measured; rounded up to whole spans. */
  readonly seconds: number;
  /** Multiplies the number of objects and the length of a span. */
  readonly scale: number;
}

/** A running side. */
export interface Subject {
  /** As the comparison knows it. */
  readonly name: string;
  /** The processes whose costs count. */
  readonly pids: readonly number[];
}

/** Registers a cleanup. Cleanups run in reverse order, also after a failure. */
export type Defer = (cleanup: () => Promise<unknown>) => void;

export interface Spans<S extends Subject> {
  readonly name: string;
  /** Spans before those that count. */
  readonly warmUps: number;
  readonly count: number;
  /** Loads one side for one span. Spans are numbered from 0, including the warm-up. */
  readonly load: (subject: S, span: number) => Promise<void>;
}

/** Starts a cluster for each side, lets `prepare` add to it, and calls `work` while all of them run. */
export async function together<S extends Subject>(
  sides: readonly Side[],
  prepare: (cluster: TestCluster, side: Side, defer: Defer) => Promise<S>,
  work: (subjects: readonly S[]) => Promise<void>,
): Promise<void> {
  const cleanups: Parameters<Defer>[0][] = [];
  const defer: Defer = (cleanup) => void cleanups.unshift(cleanup);
  const start = async (side: Side): Promise<S> => {
    const cluster = await TestCluster.start({ ...side, flags: [...QUIET, ...(side.flags ?? [])] });
    defer(() => cluster.stop());
    return prepare(cluster, side, defer);
  };
  try {
    await work(await allFinished(sides.map(start)));
  } finally {
    for (const cleanup of cleanups) await cleanup();
  }
}

/** Adds the CPU use of each span, in percent of a core. A span ends for all sides when the last has finished. */
export async function addCpu<S extends Subject>(
  comparison: Comparison,
  subjects: readonly S[],
  { name, warmUps, count, load }: Spans<S>,
): Promise<void> {
  const measure = { name: `${name}: CPU`, unit: '%', better: 'less' } as const;
  for (let span = 0; span < warmUps + count; span += 1) {
    const began = performance.now();
    const before = subjects.map((subject) => ({ subject, cpuMs: totalCpuMs(subject.pids) }));
    // The sides take turns at starting first.
    await allFinished((span % 2 === 0 ? subjects : subjects.toReversed()).map((subject) => load(subject, span)));
    const spanMs = performance.now() - began;
    const used = before.map(({ subject, cpuMs }) => ({
      side: subject.name,
      percent: ((totalCpuMs(subject.pids) - cpuMs) * 100) / spanMs,
    }));
    if (span >= warmUps) for (const { side, percent } of used) comparison.addSpan(side, measure, percent, spanMs);
    const label = span < warmUps ? 'warm-up' : `span ${span - warmUps + 1} of ${count}`;
    const figures = used.map(({ side, percent }) => `${side} ${shown(percent, '%')}`);
    const [ours, theirs] = used;
    if (ours && theirs) figures.push(`ratio ${(ours.percent / theirs.percent).toFixed(3)}`);
    print(`  ${name}, ${label}, ${shown(spanMs / 1000, 's')}: ${figures.join(', ')}`);
  }
}

export function addPeakMemory(comparison: Comparison, subjects: readonly Subject[], name: string): void {
  const measure = { name: `${name}: peak memory`, unit: 'MB', better: 'less' } as const;
  for (const subject of subjects) comparison.add(subject.name, measure, peakMemoryMb(subject.pids));
}

/** Like `Promise.all`, but rejects only after all have settled, so that nothing starts a process during the cleanup. */
async function allFinished<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  const outcomes = await Promise.allSettled(promises);
  const errors = outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? [outcome.reason] : []));
  if (errors.length > 1) throw new AggregateError(errors, 'both sides failed');
  return Promise.all(promises);
}
