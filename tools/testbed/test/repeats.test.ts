import { repeats } from '@understudy/testbed';
import { afterEach, expect, it, vi } from 'vitest';

afterEach(() => void vi.unstubAllEnvs());

it.each([
  ['full', 5],
  ['ci-long', 2],
])('in %s, five times are %i', (tier, times) => {
  vi.stubEnv('UNDERSTUDY_TIER', tier);
  expect(repeats(5)).toBe(times);
});
