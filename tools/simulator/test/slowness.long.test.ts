import { sized } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { SLOWDOWN_KINDS } from '../src/slowness/plan.js';
import { campaignRuns } from './campaign-runs.js';

const SEEDS = sized({ smallest: 20, full: 160 });
const MIN_OF_EACH_KIND = sized({ smallest: 1, full: 20 });

test('slowdowns cost no lease and no read, and move only slow leaders', { timeout: 3_600_000 }, async () => {
  const limits = { maxSeeds: SEEDS, maxSimulatedMs: Number.POSITIVE_INFINITY, threads: 2 };
  const { violations, tally } = await campaignRuns('slowness', limits);
  expect(violations).toEqual([]);
  expect(SLOWDOWN_KINDS.filter((kind) => (tally.faults.get(kind) ?? 0) < MIN_OF_EACH_KIND)).toEqual([]);
});
