import { sized } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { PLACES, ROLLOUTS, RULES, SLIPS } from '../src/replicas/releases/plan.js';
import { campaignRuns } from './campaign-runs.js';

const COVERED = [
  'commands that are not deployed',
  'commands that throw',
  'old standbys passed over',
  'slips that end in a refusal',
  'slips that end in a stopped rollout',
  'stops with a save',
  'stops without a save',
];

test('after every kind of deploy, all members equal the oracle, and a bad release stops early', {
  timeout: 3_600_000,
}, async () => {
  const { violations, tally } = await campaignRuns('releases', {
    maxSeeds: sized({ smallest: 12, full: 200 }),
    threads: 2,
  });
  expect(violations).toEqual([]);
  expect(COVERED.filter((what) => !tally.counted.has(what))).toEqual([]);
  expect([...PLACES, ...RULES, ...ROLLOUTS, ...SLIPS].filter((what) => !tally.faults.has(what))).toEqual([]);
});
