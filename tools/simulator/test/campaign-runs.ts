/** Runs the stored cases and the seeds of one kind of run, until one of the limits is reached. */

import { bundleWorker, SOUND } from '../src/mutants/build.js';
import { campaignInThreads, type ThreadedCampaignOptions } from '../src/runs/campaign-in-threads.js';
import { caseFolder, loadCases } from '../src/runs/cases.js';
import type { RunKind } from '../src/runs/kinds.js';
import type { AnyPlan } from '../src/runs/simulator.js';

const DEFAULTS = {
  from: 1,
  maxSeeds: Number.POSITIVE_INFINITY,
  maxSimulatedMs: Number.POSITIVE_INFINITY,
  threads: 1,
  maxFailures: 3,
};

export async function campaignRuns(kind: RunKind, given: Partial<ThreadedCampaignOptions<AnyPlan>>) {
  const { path, dispose } = await bundleWorker(SOUND, kind);
  const options = { ...DEFAULTS, cases: loadCases(caseFolder(kind)), ...given };
  const { failures, tally } = await campaignInThreads(path, options).finally(dispose);
  return { tally, violations: failures.map(({ result }) => ({ seed: result.seed, ...result.violation })) };
}
