/** Fleet runs that CI does not run. */

import { sized } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { DISASTER_NAMES } from '../src/disasters/disasters.js';
import { simulator } from '../src/lives/life.js';
import { campaignRuns } from './campaign-runs.js';

const FROM = 10_000;
const SIMULATED_MS = sized({ smallest: 1, full: 20 }) * 3_600_000;

/** Disasters are rare, so a short campaign begins with the first seed of each. */
function firstDisasters() {
  const plans = Array.from({ length: 500 }, (_, at) => ({ plan: simulator.planOf(FROM + at) }));
  return DISASTER_NAMES.flatMap((name) => plans.find(({ plan }) => plan.setup.disaster === name) ?? []);
}

test('hours of fleet runs keep every promise', { timeout: 7_200_000 }, async () => {
  const cases = sized({ smallest: firstDisasters(), full: [] });
  const { violations, tally } = await campaignRuns('lives', {
    from: FROM,
    maxSimulatedMs: SIMULATED_MS,
    threads: 2,
    cases,
  });
  expect(violations).toEqual([]);
  expect(tally.simulatedMs).toBeGreaterThanOrEqual(SIMULATED_MS);
  for (const name of DISASTER_NAMES)
    expect(tally.faults.get(`disaster: ${name}`) ?? 0, name).toBeGreaterThanOrEqual(sized({ smallest: 1, full: 11 }));
  for (const what of ['disks wiped', 'machines rolled back', 'old fleets', 'statuses judged'])
    expect(tally.counted.get(what), what).toBeGreaterThan(sized({ smallest: 0, full: 100 }));
});
