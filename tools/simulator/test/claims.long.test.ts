import { expect, test } from 'vitest';
import { HAZARDS } from '../src/claims/plan.js';
import { CLAIMS } from '../src/claims/site.js';
import { campaignRuns } from './campaign-runs.js';

test('none of two thousand claims is false', { timeout: 3_600_000 }, async () => {
  const limits = { maxSeeds: 200, maxSimulatedMs: Number.POSITIVE_INFINITY, threads: 2 };
  const { violations, tally } = await campaignRuns('claims', limits);
  expect(violations).toEqual([]);
  expect(tally.counted.get('claims')).toBeGreaterThan(2_000);
  expect(CLAIMS.filter((claim) => (tally.counted.get(`claims: ${claim}`) ?? 0) < 20)).toEqual([]);
  expect(HAZARDS.filter((hazard) => (tally.faults.get(hazard) ?? 0) < 20)).toEqual([]);
});
