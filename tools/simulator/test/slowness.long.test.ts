import { expect, test } from 'vitest';
import { SLOWDOWN_KINDS } from '../src/slowness/plan.js';
import { campaignRuns } from './campaign-runs.js';

test('300 slowdowns cost no lease and no read, and move only slow leaders', { timeout: 3_600_000 }, async () => {
  const limits = { maxSeeds: 100, maxSimulatedMs: Number.POSITIVE_INFINITY, threads: 2 };
  const { violations, tally } = await campaignRuns('slowness', limits);
  expect(violations).toEqual([]);
  expect(SLOWDOWN_KINDS.filter((kind) => (tally.faults.get(kind) ?? 0) < 20)).toEqual([]);
});
