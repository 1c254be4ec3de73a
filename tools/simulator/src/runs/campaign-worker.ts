/** The work of a campaign's thread: it takes seeds from the shared queue, and reports what it runs and the results. */
import { parentPort, workerData } from 'node:worker_threads';
import { campaign, type Failure } from './campaign.js';
import type { Case } from './cases.js';
import { type SeedLimits, SeedQueue } from './seed-queue.js';
import type { AnyPlan, Simulator } from './simulator.js';
import type { TallyFigures } from './tally.js';

export interface CampaignOrder<P extends AnyPlan = AnyPlan> {
  readonly limits: SeedLimits;
  readonly queue: SharedArrayBuffer;
  readonly maxFailures: number;
  readonly cases: readonly Pick<Case<P>, 'plan'>[];
}

export type CampaignReport =
  | { readonly kind: 'takes'; readonly seed: number }
  | { readonly kind: 'ran'; readonly simulatedMs: number }
  | { readonly kind: 'over'; readonly tally: TallyFigures; readonly failures: readonly Failure<AnyPlan>[] };

/** To be called once, by the program of the thread. */
export async function workThrough<P extends AnyPlan>(simulator: Simulator<P>): Promise<void> {
  const order = workerData as CampaignOrder<P>;
  const { cases, limits, maxFailures, queue: buffer } = order;
  const report = (what: CampaignReport): void => parentPort?.postMessage(what);
  const queue = new SeedQueue(limits, buffer);
  const options = {
    maxFailures,
    cases,
    nextSeed: () => {
      const seed = queue.next();
      if (seed !== null) report({ kind: 'takes', seed });
      return seed;
    },
    onRun: ({ simulatedMs }: { readonly simulatedMs: number }) => {
      queue.ran(simulatedMs);
      report({ kind: 'ran', simulatedMs });
    },
  };
  const { failures, tally } = await campaign(options, simulator);
  // The thread that reaches the limit ends the campaign for all.
  if (failures.length >= maxFailures) queue.end();
  report({ kind: 'over', tally, failures });
}
