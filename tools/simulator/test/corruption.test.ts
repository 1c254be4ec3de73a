import { expect, test } from 'vitest';
import { campaignRuns } from './campaign-runs.js';

test('members repair corruption by themselves', { timeout: 600_000 }, async () => {
  const { violations, tally } = await campaignRuns('corruption', { maxSeeds: 2 });
  expect(violations).toEqual([]);
  expect(tally.counted.get('records fetched')).toBeGreaterThan(20);
  expect(tally.counted.get('differences repaired')).toBeGreaterThan(0);
});
