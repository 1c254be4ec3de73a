import type { Status } from '@understudy/raft-core';
import { expect, test } from 'vitest';
import { CommitLag } from '../src/node/commit-lag.js';

/** One entry is committed in each tick. Returns the figures of a voter with that match. */
function after(ticks: number, matchAt: (tick: number) => number, { liveFrom = 0, state = 'replicate' } = {}) {
  const lag = new CommitLag(10);
  for (let tick = 1; tick <= ticks; tick++) {
    const progress = [{ id: 2, match: matchAt(tick), state }];
    lag.tick({ term: 1, commit: tick, lastIndex: tick, progress } as unknown as Status, () => tick >= liveFrom);
  }
  return { behind: lag.behindTicks(1, matchAt(ticks)), notGaining: lag.notGainingTicks(1, 2), lag };
}

test('a voter that acknowledges entries at half of their rate falls behind', () => {
  expect(after(200, (tick) => tick >> 1)).toMatchObject({ behind: 99, notGaining: 177 });
});

test('a distant voter is behind by its distance', () => {
  expect(after(200, (tick) => tick - 6)).toMatchObject({ behind: 5, notGaining: 0 });
});

test.each([300, 36_000])('a voter that catches up after %i ticks of outage gains', (liveFrom) => {
  const { behind, notGaining } = after(liveFrom + 100, (tick) => Math.max(0, 2 * (tick - liveFrom)), { liveFrom });
  expect(behind).toBeGreaterThan(150);
  expect(notGaining).toBe(0);
});

test('the time of a snapshot is not held against a voter', () => {
  expect(after(200, () => 0, { state: 'snapshot' }).notGaining).toBe(0);
});

test('a later term starts without lag', () => {
  expect(after(200, () => 0).lag.behindTicks(2, 0)).toBe(0);
});

test('the peak of a voter with long syncs does not fall with each of them', () => {
  const { behind, lag } = after(200, (tick) => Math.max(0, tick - (tick % 40) - 40));
  expect([behind, lag.peakTicks(1, 2)]).toEqual([39, 78]);
});

test.each([
  [[30], 0, 0],
  [[30, 30], 0, 29],
  [[30, 30, 0], 0, 0],
  [[30, 30], 600, 0],
])('after rare writes that were stored %j ticks late, and %i idle ticks, the peak is %i', (delays, idle, peak) => {
  const lag = new CommitLag(10);
  const pass = (ticks: number, commit: number, match: number) => {
    const status = { term: 1, commit, lastIndex: commit, progress: [{ id: 2, match }] } as unknown as Status;
    for (let tick = 0; tick < ticks; tick++) lag.tick(status, () => true);
  };
  for (const [at, delay] of delays.entries()) {
    pass(delay, at + 1, at);
    pass(100 + idle, at + 1, at + 1);
  }
  expect(lag.peakTicks(1, 2)).toBe(peak);
});
