import { expect, test } from 'vitest';
import { campaignRuns } from './campaign-runs.js';

test('slow disks and links cost neither leases nor reads', { timeout: 600_000 }, async () => {
  const limits = { maxSeeds: 4, maxSimulatedMs: Number.POSITIVE_INFINITY, threads: 1 };
  const { violations, tally } = await campaignRuns('slowness', limits);
  expect(violations).toEqual([]);
  expect([...tally.faults.keys()]).toEqual(expect.arrayContaining(['leader-disk', 'all-links']));
});
