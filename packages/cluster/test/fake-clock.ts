/** Fake timers until the end of the test, also for `node:timers/promises`. */
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers/promises';
import { sleep } from '@understudy/waiting';
import { onTestFinished, vi } from 'vitest';

export function useFakeClock(): void {
  vi.useFakeTimers();
  const delay = vi.spyOn(timers, 'setTimeout').mockImplementation(async (ms = 1, value, options) => {
    const signal = options?.signal ?? new AbortController().signal;
    if (!(await sleep(ms, signal))) throw signal.reason;
    return value;
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    delay.mockRestore();
    vi.useRealTimers();
    syncBuiltinESMExports();
  });
}

export async function pass(ms: number): Promise<void> {
  await vi.advanceTimersByTimeAsync(ms);
}

/** Lets the time pass, and returns the result or the error of `work`, or else `pending`. */
export async function outcomeAfter(ms: number, work: Promise<unknown>): Promise<unknown> {
  const settled = work.catch((error: unknown) => error);
  await pass(ms);
  return Promise.race([settled, 'pending']);
}
