/** Runs seeds of corruption, from 1 on, until one of the limits is reached. */
import { bundleWorker, SOUND } from '../src/mutants/build.js';
import { campaignInThreads } from '../src/runs/campaign-in-threads.js';
import { CORRUPTION_CASES, loadCases } from '../src/runs/cases.js';

export async function corruptionRuns(limits: { maxSeeds: number; maxSimulatedMs: number; threads: number }) {
  const { path, dispose } = await bundleWorker(SOUND, 'corruption');
  const options = { ...limits, from: 1, maxFailures: 3, cases: loadCases(CORRUPTION_CASES), plain: false };
  const { failures, tally } = await campaignInThreads(path, options).finally(dispose);
  return { tally, violations: failures.map(({ result }) => ({ seed: result.seed, ...result.violation })) };
}
