import { expect, test } from 'vitest';
import { campaignRuns } from './campaign-runs.js';

test('replicas apply each acknowledged command once, and read linearizably', { timeout: 600_000 }, async () => {
  const { violations, tally } = await campaignRuns('replicas', { from: 12, maxSeeds: 1 });
  expect(violations).toEqual([]);
  expect(tally.faults.get('lose-voter')).toBeGreaterThan(0);
  for (const what of ['commands at a voter', 'commands at a standby', 'reads at a voter'])
    expect(tally.counted.get(what), what).toBeGreaterThan(10);
});

test('a typed app survives its releases', { timeout: 600_000, tags: ['slow'] }, async () => {
  const { violations, tally } = await campaignRuns('releases', { maxSeeds: 1 });
  expect(violations).toEqual([]);
  expect(tally.counted.get('stops without a save')).toBeGreaterThan(0);
});
