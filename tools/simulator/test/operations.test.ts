import { expect, test } from 'vitest';
import { campaignRuns } from './campaign-runs.js';

test('ordinary operations cost neither writes nor failure tolerance', {
  tags: ['slow'],
  timeout: 600_000,
}, async () => {
  const { violations, tally } = await campaignRuns('operations', { maxSeeds: 3 });
  expect(violations).toEqual([]);
  expect(tally.counted.get('operations')).toBeGreaterThanOrEqual(12);
});
