import { sized } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { FAULTS, INCIDENTS } from '../src/replicas/plan.js';
import { campaignRuns } from './campaign-runs.js';

const COVERED = [
  'commands at a learner',
  'commands at a standby',
  'commands: not-applied',
  'commands: unknown',
  'digests',
  'ids repeated after a result',
  'ids repeated after an unknown outcome',
  'reads at a learner',
  'reads at every machine',
  'states replaced by a snapshot',
  'terms led',
];

const SEEDS = sized({ smallest: 20, full: 200 });
const MIN_OF_EACH_KIND = sized({ smallest: 1, full: 20 });

test('replicas keep their promises under every incident and fault', { timeout: 3_600_000 }, async () => {
  const { violations, tally } = await campaignRuns('replicas', { maxSeeds: SEEDS, threads: 2 });
  expect(violations).toEqual([]);
  expect(COVERED.filter((what) => (tally.counted.get(what) ?? 0) < MIN_OF_EACH_KIND)).toEqual([]);
  expect([...INCIDENTS, ...FAULTS].filter((fault) => (tally.faults.get(fault) ?? 0) < MIN_OF_EACH_KIND)).toEqual([]);
});
