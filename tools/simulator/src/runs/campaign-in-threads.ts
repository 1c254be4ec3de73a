/**
 * A campaign in separate threads, each with a small heap. So the memory of runs cannot accumulate, the main thread
 * stays free to print and to be interrupted, and a seed that never ends is stopped and reported.
 */
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import type { Plan } from '../run.js';
import type { Campaign, Failure } from './campaign.js';
import type { CampaignOrder, CampaignReport } from './campaign-worker.js';
import type { Case } from './cases.js';
import { type SeedLimits, SeedQueue } from './seed-queue.js';
import type { AnyPlan } from './simulator.js';
import { Tally } from './tally.js';
import { watchForHang } from './watchdog.js';

/** Many times the need of a run. */
const MAX_HEAP_MB = 256;
/** In CPU time, of which a seed needs seconds. */
const MAX_SEED_MS = 120_000;

export interface ThreadedCampaignOptions<P extends AnyPlan = Plan> extends SeedLimits {
  readonly threads: number;
  readonly maxFailures: number;
  readonly cases: readonly Pick<Case<P>, 'plan'>[];
  /** Called after each run. */
  readonly onRun?: (sofar: { readonly seeds: number; readonly simulatedMs: number }) => void;
  /** Ends the campaign after the running seeds. */
  readonly signal?: AbortSignal;
}

/** `program` is the path of the bundled worker, which runs such plans. */
export async function campaignInThreads<P extends AnyPlan>(
  program: string,
  options: ThreadedCampaignOptions<P>,
): Promise<Campaign<P>> {
  const { cases, maxFailures, signal, threads } = options;
  const limits = { from: options.from, maxSeeds: options.maxSeeds, maxSimulatedMs: options.maxSimulatedMs };
  const queue = new SeedQueue(limits);
  const end = (): void => queue.end();
  signal?.addEventListener('abort', end);
  if (signal?.aborted) end();
  const tally = new Tally();
  const failures: Failure<P>[] = [];
  const sofar = { seeds: 0, simulatedMs: 0 };
  const onRun = (simulatedMs: number): void => {
    sofar.seeds++;
    sofar.simulatedMs += simulatedMs;
    options.onRun?.(sofar);
  };
  const order = { limits, queue: queue.buffer, maxFailures };
  try {
    const parts = Array.from({ length: threads }, (_, number) =>
      // There are few stored cases: one thread runs them all.
      inThread(program, { ...order, cases: number === 0 ? cases : [] }, onRun),
    );
    for (const part of await Promise.all(parts)) {
      tally.merge(part.tally);
      failures.push(...(part.failures as Failure<P>[]));
    }
  } finally {
    queue.end();
    signal?.removeEventListener('abort', end);
  }
  return { tally, failures };
}

function inThread(
  program: string,
  order: CampaignOrder,
  onRun: (simulatedMs: number) => void,
): Promise<Campaign<AnyPlan>> {
  const tally = new Tally();
  const worker = new Worker(pathToFileURL(program), {
    workerData: order,
    resourceLimits: { maxOldGenerationSizeMb: MAX_HEAP_MB },
    // The runner's own options (loaders, conditions) do not apply to the bundle.
    execArgv: [],
  });
  let seed: number | null = null;
  return new Promise<Campaign<AnyPlan>>((resolve, reject) => {
    watchForHang(worker, MAX_SEED_MS, () => {
      if (seed === null) return reject(new Error('a stored case hangs'));
      const message = `seed ${seed} has not ended within ${MAX_SEED_MS / 1_000} s of CPU time`;
      const result = { ...NOTHING, seed, violation: { invariant: 'hangs', message } };
      resolve({ tally, failures: [{ plan: { setup: { seed }, faults: [] }, result }] });
    });
    worker.on('message', (report: CampaignReport) => {
      if (report.kind === 'over') {
        tally.merge(report.tally);
        resolve({ tally, failures: report.failures });
        return;
      }
      if (report.kind === 'takes') seed = report.seed;
      else onRun(report.simulatedMs);
    });
    worker.on('error', (cause: Error) => {
      reject(new Error(`the thread that ran seed ${seed} ended: ${cause.message}`, { cause }));
    });
    worker.on('exit', (code) => reject(new Error(`the thread that ran seed ${seed} exited with code ${code}`)));
  }).finally(() => worker.terminate());
}

const NOTHING = {
  hash: 0,
  simulatedMs: 0,
  events: 0,
  operations: 0,
  asked: 0,
  faults: new Map<string, number>(),
  counted: new Map<string, number>(),
};
