import { sized } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { HAZARDS } from '../src/claims/plan.js';
import { CLAIMS } from '../src/claims/site.js';
import { campaignRuns } from './campaign-runs.js';

const SEEDS = sized({ smallest: 40, full: 200 });
const MIN_OF_EACH_KIND = sized({ smallest: 1, full: 20 });

test('no claim is false', { timeout: 3_600_000 }, async () => {
  const { violations, tally } = await campaignRuns('claims', { maxSeeds: SEEDS, threads: 2 });
  expect(violations).toEqual([]);
  expect(tally.counted.get('claims')).toBeGreaterThan(sized({ smallest: 200, full: 2_000 }));
  expect(CLAIMS.filter((claim) => (tally.counted.get(`claims: ${claim}`) ?? 0) < MIN_OF_EACH_KIND)).toEqual([]);
  expect(HAZARDS.filter((hazard) => (tally.faults.get(hazard) ?? 0) < MIN_OF_EACH_KIND)).toEqual([]);
});
