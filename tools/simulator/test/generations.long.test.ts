import { sized } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { INCIDENTS } from '../src/generations/plan.js';
import { campaignRuns } from './campaign-runs.js';

const SEEDS = sized({ smallest: 20, full: 100 });
const MIN_OF_EACH_KIND = sized({ smallest: 1, full: 20 });

test('the copies of an app recover from every kind of incident', { timeout: 3_600_000 }, async () => {
  const { violations, tally } = await campaignRuns('generations', { maxSeeds: SEEDS, threads: 2 });
  expect(violations).toEqual([]);
  expect(INCIDENTS.filter((incident) => (tally.faults.get(incident) ?? 0) < MIN_OF_EACH_KIND)).toEqual([]);
});
