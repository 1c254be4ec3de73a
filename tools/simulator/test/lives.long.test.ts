/** Fleet runs that CI does not run. */
import { sized } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { DISASTER_NAMES } from '../src/disasters/disasters.js';
import { bundleWorker, SOUND } from '../src/mutants/build.js';
import { campaignInThreads } from '../src/runs/campaign-in-threads.js';

const FROM = 10_000;
const SIMULATED_MS = sized({ smallest: 1, full: 20 }) * 3_600_000;

test('hours of fleet runs keep every promise', { timeout: 7_200_000 }, async () => {
  const { dispose, path } = await bundleWorker(SOUND, 'lives');
  try {
    const limits = { from: FROM, maxSeeds: Number.POSITIVE_INFINITY, maxSimulatedMs: SIMULATED_MS };
    const options = { ...limits, threads: 2, maxFailures: 3, cases: [] };
    const { failures, tally } = await campaignInThreads(path, options);
    expect(failures.map(({ plan, result }) => `seed ${plan.setup.seed}: ${result.violation?.message}`)).toEqual([]);
    expect(tally.simulatedMs).toBeGreaterThanOrEqual(SIMULATED_MS);
    for (const name of DISASTER_NAMES)
      expect(tally.faults.get(`disaster: ${name}`) ?? 0, name).toBeGreaterThanOrEqual(sized({ smallest: 0, full: 11 }));
    for (const what of ['disks wiped', 'machines rolled back', 'old fleets', 'statuses judged'])
      expect(tally.counted.get(what), what).toBeGreaterThan(sized({ smallest: 0, full: 100 }));
  } finally {
    dispose();
  }
});
