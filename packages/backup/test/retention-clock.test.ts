import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { olderThan, RetentionClock } from '../src/archive/retention-clock.js';
import type { Backup } from '../src/index.js';

const DAY_MS = 24 * 3_600_000;

beforeEach(() => void vi.useFakeTimers({ now: 100 * DAY_MS }));
afterEach(() => void vi.useRealTimers());

/** Takes the day of each backup by the member's clock and the store's. Returns the positions of those a week old. */
function expired(clock: RetentionClock, made: readonly number[], stored = made): number[] {
  const backups = made.map((day, index): Backup => {
    const times = { timeMs: day * DAY_MS, ...(stored[index] !== undefined && { storedAtMs: stored[index] * DAY_MS }) };
    return { ...times, kind: 'full', name: `${index}`, index, bytes: 1, revision: 1, fromRevision: 1, baseIndex: 0 };
  });
  return [...olderThan(backups, 7 * DAY_MS, clock.read(backups))].map(({ index }) => index).sort();
}

test('a step of the wall clock counts only after a day, even if the store has the same clock', () => {
  const clock = new RetentionClock();
  vi.setSystemTime(130 * DAY_MS);
  expect(expired(clock, [90, 99, 130])).toEqual([0]);
  vi.advanceTimersByTime(DAY_MS);
  expect(expired(clock, [90, 99, 130, 131])).toEqual([0, 1]);
});

test('a clock that is ahead from the start expires nothing', () => {
  expect(expired(new RetentionClock(), [60, 69, 70, 100])).toEqual([0]);
});

test("the store's clock protects backups from a member's clock that was wrong for long", () => {
  expect(expired(new RetentionClock(), [60, 69, 99, 100], [90, 98, 99, 100])).toEqual([0]);
});

test("a store's clock that is ahead, or absent, expires nothing early", () => {
  expect(expired(new RetentionClock(), [90, 99, 100], [90, 99, 500])).toEqual([0]);
  expect(expired(new RetentionClock(), [90, 99, 100], [])).toEqual([0]);
});

test('a backup from the future expires with the one after it', () => {
  expect(expired(new RetentionClock(), [5000, 90, 5000, 99, 100])).toEqual([0, 1]);
});

test('backups expire in a store that accepts no new one', () => {
  const clock = new RetentionClock();
  expect(expired(clock, [95, 99])).toEqual([]);
  vi.advanceTimersByTime(4 * DAY_MS);
  expect(expired(clock, [95, 99])).toEqual([0]);
});
