import { expect, test } from 'vitest';
import { INCIDENTS } from '../src/generations/plan.js';
import { campaignRuns } from './campaign-runs.js';

test('the copies of an app come back from five hundred incidents', { timeout: 3_600_000 }, async () => {
  const limits = { maxSeeds: 100, maxSimulatedMs: Number.POSITIVE_INFINITY, threads: 2 };
  const { violations, tally } = await campaignRuns('generations', limits);
  expect(violations).toEqual([]);
  expect(INCIDENTS.filter((incident) => (tally.faults.get(incident) ?? 0) < 20)).toEqual([]);
});
