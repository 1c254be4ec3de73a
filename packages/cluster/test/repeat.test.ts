import { EventEmitter } from 'node:events';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { repeat } from '../src/runtime/repeat.js';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => vi.useRealTimers());

it('work runs at the first tick after each interval, until it is cancelled', () => {
  const node = new EventEmitter();
  const doneAt: number[] = [];
  const begun = performance.now();
  const end = repeat({ node, config: { heartbeatIntervalMs: 100 } }, 500, () => doneAt.push(performance.now() - begun));
  // A timer may be early by a part of a millisecond: that must not cost a whole tick.
  for (const at of [100, 200, 300, 400, 499, 600, 700, 800, 900, 1001]) {
    vi.advanceTimersByTime(begun + at - performance.now());
    node.emit('tick', 0);
  }
  expect(doneAt).toEqual([499, 1001]);
  end();
  vi.advanceTimersByTime(1000);
  node.emit('tick', 0);
  expect(doneAt).toHaveLength(2);
});

it('work that is due more often than the node ticks does not wait for a tick', () => {
  const work = vi.fn();
  const end = repeat({ node: new EventEmitter(), config: { heartbeatIntervalMs: 10_000 } }, 500, work);
  vi.advanceTimersByTime(2000);
  expect(work).toHaveBeenCalledTimes(4);
  end();
  vi.advanceTimersByTime(2000);
  expect(work).toHaveBeenCalledTimes(4);
});
