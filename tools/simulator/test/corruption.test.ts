import { expect, test } from 'vitest';
import { corruptionRuns } from './corruption-runs.js';

test('members repair corruption by themselves', { timeout: 600_000, tags: ['slow'] }, async () => {
  const { violations, tally } = await corruptionRuns({
    maxSeeds: 2,
    maxSimulatedMs: Number.POSITIVE_INFINITY,
    threads: 1,
  });
  expect(violations).toEqual([]);
  expect(tally.counted.get('records fetched')).toBeGreaterThan(20);
});
