import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { withTimeout } from '../src/index.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const doneAfter = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms, 'done'));
const fail = (text: string) => (): never => {
  throw new Error(text);
};

it('work that settles in time keeps its outcome, and leaves no timer', async () => {
  expect(await withTimeout(Promise.resolve(7), 100)).toBe(7);
  await expect(withTimeout(Promise.reject(new Error('broken')), 100)).rejects.toThrow('broken');
  expect(vi.getTimerCount()).toBe(0);
});

it('after the timeout the fallback decides, and a late rejection is ignored', async () => {
  const late = doneAfter(101).then(fail('late'));
  const outcomes = Promise.allSettled([
    withTimeout(late, 100),
    withTimeout(late, 100, () => 'fallback'),
    withTimeout(late, 100, fail('timeout')),
  ]);
  await vi.runAllTimersAsync();
  expect(await outcomes).toEqual([
    { status: 'fulfilled', value: undefined },
    { status: 'fulfilled', value: 'fallback' },
    { status: 'rejected', reason: new Error('timeout') },
  ]);
});

it.each([undefined, 2 ** 31, Number.POSITIVE_INFINITY])('a timeout of %s does not fire', async (timeoutMs) => {
  const outcome = withTimeout(doneAfter(1000), timeoutMs);
  await vi.runAllTimersAsync();
  expect(await outcome).toBe('done');
});
