import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { SharedInterval } from '../src/shared-interval.js';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => vi.useRealTimers());

test('callbacks added at different times share one timer, which stops when the last is removed', () => {
  const interval = new SharedInterval(1000);
  const calls: string[] = [];
  const endFirst = interval.add(() => calls.push(`first at ${performance.now() - begun}`));
  const begun = performance.now();
  vi.advanceTimersByTime(700);
  const endSecond = interval.add(() => calls.push(`second at ${performance.now() - begun}`));
  expect(vi.getTimerCount()).toBe(1);
  vi.advanceTimersByTime(300);
  expect(calls).toEqual(['first at 1000', 'second at 1000']);
  endFirst();
  vi.advanceTimersByTime(1000);
  expect(calls.slice(2)).toEqual(['second at 2000']);
  endSecond();
  endSecond();
  expect(vi.getTimerCount()).toBe(0);
});
