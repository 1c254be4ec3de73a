import { sized } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { BOOTSTRAPS, FAULTS, OPERATIONS } from '../src/operations/plan.js';
import { campaignRuns } from './campaign-runs.js';

const COVERED = [
  ...OPERATIONS.map((operation) => `operations: ${operation}`),
  ...BOOTSTRAPS.map((bootstrap) => `renumbered: ${bootstrap}`),
  'conflicts reported',
  'copies made independent',
];

/** It takes 47 seeds until a cluster of each kind of bootstrap is renumbered. */
const SEEDS = sized({ smallest: 50, full: 250 });
const MIN_OF_EACH_KIND = sized({ smallest: 1, full: 100 });

test('no guard does harm in ordinary operations', { timeout: 3_600_000 }, async () => {
  const { violations, tally } = await campaignRuns('operations', { maxSeeds: SEEDS, threads: 2 });
  expect(violations).toEqual([]);
  expect(tally.counted.get('operations')).toBeGreaterThanOrEqual(sized({ smallest: 50, full: 1_000 }));
  expect(COVERED.filter((what) => (tally.counted.get(what) ?? 0) < sized({ smallest: 1, full: 5 }))).toEqual([]);
  expect(FAULTS.filter((fault) => (tally.faults.get(fault) ?? 0) < MIN_OF_EACH_KIND)).toEqual([]);
});
