import { afterEach, expect, it, vi } from 'vitest';
import { ApplyCounts, type Command, commands } from '../src/index.js';

afterEach(() => vi.restoreAllMocks());

it('a command counts as slow if it took 100 ms or more', () => {
  vi.spyOn(performance, 'now').mockReturnValue(1_000);
  const counts = new ApplyCounts();
  const slowAfter = (durationMs: number): number => {
    counts.took(commands.put as unknown as Command, {}, 1_000 - durationMs);
    return counts.slow;
  };
  expect([0, 99, 100, 500, 1].map(slowAfter)).toEqual([0, 0, 1, 2, 2]);
});
