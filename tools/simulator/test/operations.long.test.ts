import { expect, test } from 'vitest';
import { BOOTSTRAPS, FAULTS, OPERATIONS } from '../src/operations/plan.js';
import { campaignRuns } from './campaign-runs.js';

const COVERED = [
  ...OPERATIONS.map((operation) => `operations: ${operation}`),
  ...BOOTSTRAPS.map((bootstrap) => `renumbered: ${bootstrap}`),
  'conflicts reported',
  'copies made independent',
];

test('no guard does harm in a thousand ordinary operations', { timeout: 3_600_000 }, async () => {
  const limits = { maxSeeds: 250, maxSimulatedMs: Number.POSITIVE_INFINITY, threads: 2 };
  const { violations, tally } = await campaignRuns('operations', limits);
  expect(violations).toEqual([]);
  expect(tally.counted.get('operations')).toBeGreaterThanOrEqual(1_000);
  expect(COVERED.filter((what) => (tally.counted.get(what) ?? 0) < 5)).toEqual([]);
  expect(FAULTS.filter((fault) => (tally.faults.get(fault) ?? 0) < 100)).toEqual([]);
});
