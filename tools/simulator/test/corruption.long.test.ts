import { sized } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { CORRUPTIONS } from '../src/corruption/plan.js';
import { campaignRuns } from './campaign-runs.js';

const HOUR_MS = 3_600_000;

test('no kind of corruption loses data', { timeout: HOUR_MS }, async () => {
  const { violations, tally } = await campaignRuns('corruption', {
    maxSimulatedMs: sized({ smallest: 0.5, full: 5 }) * HOUR_MS,
    threads: 2,
  });
  expect(violations).toEqual([]);
  expect(CORRUPTIONS.filter((kind) => (tally.faults.get(kind) ?? 0) < sized({ smallest: 1, full: 100 }))).toEqual([]);
});
