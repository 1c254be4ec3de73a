import type { Watch } from '@understudy/mvcc';
import { afterEach, expect, test, vi } from 'vitest';
import { BlockedWatches } from '../../src/watch/blocked-watches.js';

afterEach(() => {
  vi.useRealTimers();
});

test('blocked watches are resumed in their order, and only some more than the connection takes', () => {
  vi.useFakeTimers();
  const resumed: number[] = [];
  let room = 1000;
  const blocked = new BlockedWatches(() => resumed.length < room);
  for (let i = 0; i < 10_000; i++) blocked.add({ resume: () => void resumed.push(i) } as Watch);
  blocked.resume();
  vi.runAllTimers();
  expect(resumed.length).toBeGreaterThanOrEqual(room);
  expect(resumed.length).toBeLessThan(2 * room);
  room = Number.POSITIVE_INFINITY;
  blocked.resume();
  vi.runAllTimers();
  expect(resumed).toEqual(Array.from({ length: 10_000 }, (_, i) => i));
});
