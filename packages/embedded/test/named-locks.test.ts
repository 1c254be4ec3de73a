import { AsyncLocalStorage } from 'node:async_hooks';
import { getEventListeners } from 'node:events';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { outsideLocks } from '../src/coordination/lock-scopes.js';
import type { Hold, Locks } from '../src/coordination/locks.js';
import { NamedLocks } from '../src/coordination/named-locks.js';

const neverAborted = (): AbortSignal => new AbortController().signal;
/** A cluster in which every lock is free. */
const run = async (_key: string, _what: string, work: (hold: Hold) => unknown) =>
  work({ token: 1, signal: neverAborted(), held: () => true });
const locks = new NamedLocks({ run } as unknown as Locks, neverAborted());
const take = (): Promise<string> => locks.run('a', () => 'had', {});
const minute = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 60_000));

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers().restoreAllMocks());

it('a nested request fails only after a whole TTL behind the callback that started it', async () => {
  const failed = vi.fn();
  locks.run('a', () => locks.run('between', take, {}), { ttlSeconds: 30 }).catch(failed);
  await vi.advanceTimersByTimeAsync(29_999);
  expect(failed).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(failed.mock.calls).toMatchObject([[{ code: 'invalid-argument' }]]);
});

it('a request waits without a limit behind other callers, once the callback that started it has ended', async () => {
  const started = locks.run('a', () => ({ next: take() }), {});
  void locks.run('a', minute, {});
  await vi.runAllTimersAsync();
  expect(await (await started).next).toBe('had');
});

it('background work waits without a limit behind the callback that started it', async () => {
  const started = locks.run('a', async () => ({ next: outsideLocks(take), slept: await minute() }), {});
  await vi.runAllTimersAsync();
  expect(await (await started).next).toBe('had');
});

it('promises are no longer tracked once the last callback has ended', async () => {
  const disable = vi.spyOn(AsyncLocalStorage.prototype, 'disable');
  await locks.run('outer', () => take().then(() => expect(disable).not.toHaveBeenCalled()), {});
  expect(disable).toHaveBeenCalledOnce();
});

it('callers that share a signal put one listener on it, and leave none', async () => {
  const signal = neverAborted();
  const waits = Array.from({ length: 20 }, () => locks.run('a', () => undefined, { signal }));
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  await Promise.all(waits);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});
