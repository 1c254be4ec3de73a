import { expect, test } from 'vitest';
import { backupPlanOf } from '../src/backups/plan.js';
import { simulator } from '../src/backups/run.js';
import { campaignRuns } from './campaign-runs.js';

test('what the status calls a good backup restores the state of the cluster', {
  tags: ['slow'],
  timeout: 600_000,
}, async () => {
  const { violations, tally } = await campaignRuns('backups', { maxSeeds: 2 });
  expect(violations).toEqual([]);
  expect(tally.counted.get('restores after disaster 3')).toBeGreaterThan(0);
  expect(tally.counted.get('good backups confirmed')).toBeGreaterThan(20);
  expect(tally.counted.get('restores by revision: exact')).toBeGreaterThan(15);
  expect(tally.counted.get('restores by time: exact')).toBeGreaterThan(5);
});

test('a run replays alike, since no work of a backup ends on real time', {
  tags: ['slow'],
  timeout: 600_000,
}, async () => {
  const { setup, faults } = backupPlanOf(16);
  const plan = { setup, faults: faults.slice(0, 1) };
  const first = await simulator.run(plan);
  expect(first.violation).toBeNull();
  expect(await simulator.run(plan)).toEqual(first);
});
