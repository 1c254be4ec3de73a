import { openStore } from '@understudy/backup';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { BackupProgress } from '../../src/backup/backup-progress.js';
import { Lag } from '../../src/backup/lag.js';
import { StallGuard } from '../../src/backup/stall-guard.js';

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

it('progress follows a lower timeline and a clock that was set back, and then becomes late', () => {
  const progress = new BackupProgress(() => '');
  const good = { timeline: 2, index: 5, revision: 5, lastGoodMs: 9000, lastFullMs: 1, ageMs: 0 };
  progress.learn(good);
  vi.advanceTimersByTime(7000);
  progress.learn({ ...good, timeline: 1, lastGoodMs: 100 });
  progress.learn({ ...good, ageMs: 7000 });
  expect(progress.status({ intervalMs: 1000 })).toMatchObject({ timeline: 1, problem: undefined });
  vi.advanceTimersByTime(7000);
  expect(progress.status({ intervalMs: 1000 }).problem).toBe('backup-late');
});

it('a member lags until it has applied what the leader had a moment ago', () => {
  const lag = new Lag();
  lag.hear(10, 1000, 5);
  expect([lag.isLagging(9, 1100), lag.isLagging(10, 1200), lag.isLagging(10, 5000)]).toEqual([true, false, true]);
});

it('a mount that hangs is a failure, and gets no more calls until it responds', async () => {
  const inner = openStore('file:///unused');
  let respond = (): void => undefined;
  inner.delete = () =>
    new Promise((resolve) => {
      respond = resolve;
    });
  const guard = new StallGuard(inner);
  const hanging = guard.store.delete('a');
  expect(guard.error).toBeNull();
  vi.advanceTimersByTime(20_000);
  await expect(guard.store.delete('b')).rejects.toThrow('has not responded');
  respond();
  await hanging;
  expect(guard.error).toBeNull();
});
