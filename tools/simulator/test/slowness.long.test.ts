import { sized } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { COPY_KINDS, SLOWDOWN_KINDS } from '../src/slowness/plan.js';
import { campaignRuns } from './campaign-runs.js';

const SEEDS = sized({ smallest: 45, full: 300 });
const MIN_OF_EACH_KIND = sized({ smallest: 1, full: 10 });

test('slowdowns cost no lease and no read, and move only slow leaders', { timeout: 3_600_000 }, async () => {
  const { violations, tally } = await campaignRuns('slowness', { maxSeeds: SEEDS, threads: 2 });
  expect(violations).toEqual([]);
  expect([...SLOWDOWN_KINDS, ...COPY_KINDS].filter((kind) => (tally.faults.get(kind) ?? 0) < MIN_OF_EACH_KIND)).toEqual(
    [],
  );
});
