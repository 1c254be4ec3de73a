/** Twenty simulated hours of lives that CI does not run. */
import { expect, test } from 'vitest';
import { DISASTER_NAMES } from '../src/disasters/disasters.js';
import { bundleWorker, SOUND } from '../src/mutants/build.js';
import { campaignInThreads } from '../src/runs/campaign-in-threads.js';

const FROM = 10_000;
const SIMULATED_MS = 20 * 3_600_000;

test('twenty simulated hours of lives keep every promise', { timeout: 7_200_000 }, async () => {
  const { dispose, path } = await bundleWorker(SOUND, 'lives');
  try {
    const limits = { from: FROM, maxSeeds: Number.POSITIVE_INFINITY, maxSimulatedMs: SIMULATED_MS };
    const options = { ...limits, threads: 2, maxFailures: 3, cases: [], plain: false };
    const { failures, tally } = await campaignInThreads(path, options);
    expect(failures.map(({ plan, result }) => `seed ${plan.setup.seed}: ${result.violation?.message}`)).toEqual([]);
    expect(tally.simulatedMs).toBeGreaterThanOrEqual(SIMULATED_MS);
    for (const name of DISASTER_NAMES) expect(tally.faults.get(`disaster: ${name}`), name).toBeGreaterThan(10);
    for (const what of ['disks wiped', 'machines rolled back', 'old fleets', 'statuses judged'])
      expect(tally.counted.get(what), what).toBeGreaterThan(100);
  } finally {
    dispose();
  }
});
