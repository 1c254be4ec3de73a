import { expect, test } from 'vitest';
import { pauseScale } from '../src/integrity/scrub-pace.js';

const DAY_MS = 86_400_000;

test.each([
  [2400, 10],
  [20_000, 60],
  [460_800, 120],
  [10_000_000, 720],
])('the daily pass over %d small records takes %d minutes', (records, minutes) => {
  expect((records / 64 / 60) * pauseScale({ records, bytes: 0 }, DAY_MS)).toBeCloseTo(minutes);
});
