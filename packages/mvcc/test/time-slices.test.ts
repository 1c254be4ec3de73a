import { setImmediate as nextTurn } from 'node:timers/promises';
import { sized } from '@understudy/testbed';
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { LongChange, type Mvcc } from '../src/index.js';
import { deleteOf, flush, fresh, ok, opPut, opRange, putOf, Recorder, watchOf } from './harness.js';

/** A state with 1,000 flushed keys, in which a read of the store and a batch for a sink take a millisecond each. */
async function slowState() {
  let nowMs = 0;
  const { mvcc, store } = await fresh({ now: () => nowMs, cacheBytes: 0 });
  for (let at = 0; at < 1000; at++) mvcc.put(putOf(`k${at}`, 'old'));
  await flush(mvcc, store);
  const read = store.getSync.bind(store);
  vi.spyOn(store, 'getSync').mockImplementation((key) => {
    nowMs++;
    return read(key);
  });
  const seen = { events: 0, longestMs: 0 };
  const watch = (more = {}) =>
    mvcc.watch(watchOf('k', 'l', more), {
      events: ({ events }) => {
        nowMs++;
        seen.events += events.length;
        return true;
      },
      compacted: () => undefined,
    });
  /** Repeats `step`, once in each turn, until it returns true. */
  const until = async (step: () => boolean): Promise<void> => {
    for (let isDone = false; !isDone;) {
      const beganMs = nowMs;
      isDone = step();
      await nextTurn();
      seen.longestMs = Math.max(seen.longestMs, nowMs - beganMs);
    }
  };
  const deliver = (events: number) => until(() => !mvcc.step() && seen.events === events);
  return { mvcc, seen, watch, until, deliver };
}

test('one put reaches many watchers in short steps, and none reports progress before its event', async () => {
  const { mvcc, seen, watch, deliver } = await slowState();
  const last = Array.from({ length: 1000 }, () => ok(watch()).watch);
  mvcc.put(putOf('k1', 'new'));
  mvcc.endApply();
  expect(seen.events).toBeLessThan(50);
  expect(last.filter((one) => one.progress() !== null)).toHaveLength(seen.events);
  await deliver(1000);
  expect(seen.longestMs).toBeLessThan(50);
});

test('previous values are read from a cold store in short steps', async () => {
  const { mvcc, seen, watch, deliver } = await slowState();
  watch({ prevKv: true });
  mvcc.deleteRange(deleteOf('k', 'l'));
  await deliver(1000);
  expect(seen.longestMs).toBeLessThan(50);
});

test('many watchers catch up in short steps', async () => {
  const { seen, watch, deliver } = await slowState();
  for (let count = 0; count < 200; count++) watch({ startRevision: 2 });
  await deliver(200_000);
  expect(seen.longestMs).toBeLessThan(50);
});

test('a transaction that reads a cold store becomes a long change, and stays atomic', async () => {
  const { mvcc, seen, until } = await slowState();
  const change = mvcc.startTxn({ compare: [], success: [opPut('a'), opRange('k', 'l')], failure: [] });
  if (!(change instanceof LongChange)) throw new Error('it was applied at once');
  expect(mvcc.revision).toBe(1001);
  await until(() => change.step() !== null);
  expect(mvcc.revision).toBe(1002);
  expect(seen.longestMs).toBeLessThan(50);
});

const ACTIONS = ['put', 'put', 'long', 'delete', 'watch', 'watch', 'end', 'step', 'flush', 'block'] as const;
type Script = readonly (readonly [(typeof ACTIONS)[number], number])[];

function finish(mvcc: Mvcc, begun: unknown): void {
  while (begun instanceof LongChange && begun.step() === null) mvcc.step();
}

async function eventsOf(script: Script, now?: () => number): Promise<string[]> {
  const { mvcc, store } = await fresh({ now, catchUpRecords: 20, cacheBytes: 0 });
  for (let at = 0; at < 4001; at++) mvcc.put(putOf(`z${at}`));
  const watchers: { sink: Recorder; resume(): void; progress(): number | null }[] = [];
  for (const [action, n] of script) {
    const puts = Array.from({ length: n }, (_, at) => opPut(`k${at}`, `${mvcc.revision}`));
    if (action === 'long') puts.push(opRange('z', '{', { keysOnly: true }));
    if (action === 'put' || action === 'long') finish(mvcc, mvcc.startTxn({ compare: [], success: puts, failure: [] }));
    if (action === 'delete') finish(mvcc, mvcc.startDeleteRange(deleteOf(`k${n}`, 'l', true)));
    if (action === 'end') mvcc.endApply();
    if (action === 'step') mvcc.step();
    if (action === 'flush') await flush(mvcc, store);
    for (const { sink } of action === 'block' ? watchers.slice(n, n + 3) : []) sink.accepting = false;
    for (let at = 0; action === 'watch' && at < n; at++) {
      const more = { prevKv: at % 2 === 0, startRevision: mvcc.revision + 2 - (at % 5) };
      const sink = new Recorder();
      watchers.push(Object.assign(ok(mvcc.watch(watchOf(`k${at}`, at % 3 ? 'l' : '', more), sink)).watch, { sink }));
    }
  }
  for (const watcher of watchers) {
    watcher.sink.accepting = true;
    watcher.resume();
  }
  for (const key of ['a', 'b']) mvcc.put(putOf(key));
  while (mvcc.step() || watchers.some((watcher) => watcher.progress() !== mvcc.revision)) await nextTurn();
  return watchers.map(({ sink }) => sink.received.join());
}

test('watchers get the same events, wherever the clock ends a step', { tags: ['campaign'] }, async () => {
  const scripts = fc.array(fc.tuple(fc.constantFrom(...ACTIONS), fc.integer({ min: 1, max: 60 })), { minLength: 15 });
  const property = fc.property(scripts, fc.constantFrom(1, 3, 20), async (script, tickMs) => {
    let ticks = 0;
    expect(await eventsOf(script, () => ++ticks * tickMs)).toEqual(await eventsOf(script));
  });
  await fc.assert(property, { numRuns: sized({ smallest: 4, full: 40 }), endOnFailure: true });
});
