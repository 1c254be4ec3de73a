import { expect, test } from 'vitest';
import { campaignRuns } from './campaign-runs.js';

test('what the status calls safe is safe', { timeout: 600_000 }, async () => {
  const limits = { maxSeeds: 2, maxSimulatedMs: Number.POSITIVE_INFINITY, threads: 1 };
  const { violations, tally } = await campaignRuns('claims', limits);
  expect(violations).toEqual([]);
  expect(tally.counted.get('claims')).toBeGreaterThan(15);
});
