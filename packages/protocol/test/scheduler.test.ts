import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { runFirstStep, runInBackground, runTask, type Task } from '../src/internal/scheduler.js';

let nowMs = 0;
beforeEach(() => {
  nowMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
});
afterEach(async () => {
  vi.restoreAllMocks();
  await nextTurn();
});

/** Returns the time at which it ends. */
function* work(steps: number, stepMs: number): Task<number> {
  for (let step = 0; step < steps; step++) {
    if (step > 0) yield;
    nowMs += stepMs;
  }
  return nowMs;
}

async function longestTurnMs(start: () => Promise<unknown>): Promise<number> {
  let [longestMs, lastMs, isDone] = [0, nowMs, false];
  void start().then(() => {
    isDone = true;
  });
  do {
    await nextTurn();
    longestMs = Math.max(longestMs, nowMs - lastMs);
    lastMs = nowMs;
  } while (!isDone);
  return longestMs;
}

const burst = <Result>(count: number, start: (at: number) => Result) =>
  Promise.all(Array.from({ length: count }, (_, at) => start(at)));

test.each([
  ['large calls', () => burst(500, (at) => runTask({ client: `c${at}` }, work(20, 0.5)))],
  ['calls of one step', () => burst(5000, () => runFirstStep({}, () => nowMs++))],
  ['background work', () => runInBackground(() => ++nowMs < 5000)],
])('five seconds of %s leave each turn short', async (_, start) => {
  expect(await longestTurnMs(start)).toBeLessThan(25);
  expect(nowMs).toBe(5000);
});

test('a large call does not wait for all calls of another connection', async () => {
  const flood = burst(500, () => runTask({ client: 'careless' }, work(20, 0.5)));
  expect(await runTask({ client: 'other' }, work(20, 0.5))).toBeLessThan(200);
  await flood;
});

test('the first calls of a flood end long before the last', async () => {
  const [first] = await burst(500, () => runTask({ client: 'careless' }, work(100, 0.125)));
  expect(first).toBeLessThan(nowMs / 10);
});

test('a small call does not wait for the large calls of many connections', async () => {
  const flood = burst(500, (at) => runTask({ client: `c${at}` }, work(100, 0.125)));
  expect(await runTask({ client: 'other' }, work(1, 0.125))).toBeLessThan(200);
  await flood;
});

test('a task whose caller has gone cleans up, and ends early', async () => {
  const caller = new AbortController();
  const cleanUp = vi.fn();
  function* task(): Task<void> {
    try {
      yield* work(1000, 1);
    } finally {
      cleanUp();
    }
  }
  const running = runTask({ signal: caller.signal }, task());
  caller.abort();
  await expect(running).rejects.toThrow('request canceled');
  expect(cleanUp).toHaveBeenCalledOnce();
  expect(nowMs).toBeLessThan(110);
});

test('a queued step that throws fails only its own call', async () => {
  runFirstStep({}, () => work(1, 10).next());
  const failing = runFirstStep({}, () => JSON.parse(''));
  const next = runFirstStep({}, () => 'done');
  await expect(failing).rejects.toThrow(SyntaxError);
  expect(await next).toBe('done');
});
