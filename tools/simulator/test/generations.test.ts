import { expect, test } from 'vitest';
import { campaignRuns } from './campaign-runs.js';

test('the copies of an app come back as one cluster', { timeout: 600_000 }, async () => {
  const { violations, tally } = await campaignRuns('generations', { maxSeeds: 3 });
  expect(violations).toEqual([]);
  expect(tally.counted.get('event: majority-lost, recent-changes')).toBeGreaterThan(0);
});
