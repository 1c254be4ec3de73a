// Times beyond the 25 days of a timer: a lease of three months is renewed after one, and not at once.
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { limitTime, sleep } from '../src/index.js';

const MONTH_MS = 30 * 24 * 3_600_000;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('sleep and limitTime do not end early', async () => {
  const woke = vi.fn();
  void sleep(MONTH_MS, new AbortController().signal).then(woke);
  const { signal } = limitTime(MONTH_MS, undefined);
  await vi.advanceTimersByTimeAsync(MONTH_MS - 1);
  expect([woke.mock.calls, signal.aborted]).toEqual([[], false]);
  await vi.advanceTimersByTimeAsync(1);
  expect([woke.mock.calls, signal.aborted]).toEqual([[[true]], true]);
});

it('a long wait that is aborted leaves no timer', async () => {
  const stop = new AbortController();
  const slept = sleep(3 * MONTH_MS, stop.signal);
  await vi.advanceTimersByTimeAsync(2 * MONTH_MS);
  stop.abort();
  expect([await slept, vi.getTimerCount()]).toEqual([false, 0]);
});
