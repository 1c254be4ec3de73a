import { expect, test } from 'vitest';
import { campaignRuns } from './campaign-runs.js';

test('what the status calls safe is safe', { timeout: 600_000 }, async () => {
  const { violations, tally } = await campaignRuns('claims', { maxSeeds: 2 });
  expect(violations).toEqual([]);
  expect(tally.counted.get('claims')).toBeGreaterThan(15);
});
