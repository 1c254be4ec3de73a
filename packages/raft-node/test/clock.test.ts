import { afterEach, expect, test, vi } from 'vitest';
import { systemClock } from '../src/contracts/clock.js';

afterEach(() => void vi.useRealTimers());

test("a delay may be longer than Node's timers allow, and can be cancelled to its end", () => {
  vi.useFakeTimers();
  const [kept, cancelled] = [vi.fn(), vi.fn()];
  systemClock.after(2 ** 33, kept);
  const cancel = systemClock.after(2 ** 33, cancelled);
  vi.advanceTimersByTime(2 ** 33 - 1);
  expect(kept).not.toHaveBeenCalled();
  cancel();
  vi.advanceTimersByTime(1);
  expect([kept.mock.calls.length, cancelled.mock.calls.length]).toEqual([1, 0]);
});
