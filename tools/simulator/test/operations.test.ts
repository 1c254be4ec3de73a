import { expect, test } from 'vitest';
import { campaignRuns } from './campaign-runs.js';

test('ordinary operations cost neither writes nor failure tolerance', { timeout: 600_000 }, async () => {
  const limits = { maxSeeds: 3, maxSimulatedMs: Number.POSITIVE_INFINITY, threads: 1 };
  const { violations, tally } = await campaignRuns('operations', limits);
  expect(violations).toEqual([]);
  expect(tally.counted.get('operations')).toBeGreaterThanOrEqual(12);
});
