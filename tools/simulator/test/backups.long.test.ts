import { sized } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { HAZARDS, INCIDENTS } from '../src/backups/plan.js';
import { campaignRuns } from './campaign-runs.js';

const SEEDS = sized({ smallest: 20, full: 100 });
const MIN_OF_EACH_KIND = sized({ smallest: 1, full: 25 });

test('no restore is wrong, and a third of each kind is exact', { timeout: 3_600_000 }, async () => {
  const { violations, tally } = await campaignRuns('backups', { maxSeeds: SEEDS, threads: 2 });
  expect(violations).toEqual([]);
  expect(tally.counted.get('restores')).toBeGreaterThan(sized({ smallest: 500, full: 5_000 }));
  // A restore that always refuses would never be wrong.
  for (const kind of ['by revision', 'by time', 'of the newest state']) {
    const count = (outcome: string): number => tally.counted.get(`restores ${kind}: ${outcome}`) ?? 0;
    expect(2 * count('exact'), kind).toBeGreaterThan(count('refused') + count('partly unknown'));
  }
  expect([...HAZARDS, ...INCIDENTS].filter((fault) => (tally.faults.get(fault) ?? 0) < MIN_OF_EACH_KIND)).toEqual([]);
});
