/** Runs the stored cases and the seeds of one kind of run, from 1 on, until one of the limits is reached. */
import { bundleWorker, SOUND } from '../src/mutants/build.js';
import { campaignInThreads } from '../src/runs/campaign-in-threads.js';
import {
  BACKUP_CASES,
  CLAIMS_CASES,
  CORRUPTION_CASES,
  GENERATION_CASES,
  loadCases,
  OPERATION_CASES,
  SLOWNESS_CASES,
} from '../src/runs/cases.js';

const CASES = {
  backups: BACKUP_CASES,
  claims: CLAIMS_CASES,
  corruption: CORRUPTION_CASES,
  generations: GENERATION_CASES,
  operations: OPERATION_CASES,
  slowness: SLOWNESS_CASES,
};

export async function campaignRuns(
  kind: keyof typeof CASES,
  limits: { maxSeeds: number; maxSimulatedMs: number; threads: number },
) {
  const { path, dispose } = await bundleWorker(SOUND, kind);
  const options = { ...limits, from: 1, maxFailures: 3, cases: loadCases(CASES[kind]), plain: false };
  const { failures, tally } = await campaignInThreads(path, options).finally(dispose);
  return { tally, violations: failures.map(({ result }) => ({ seed: result.seed, ...result.violation })) };
}
