/** Watches that end rather than get an event without its previous version. */
import { describe, expect, test } from 'vitest';
import type { Mvcc, WatchRequest } from '../src/index.js';
import { deleteOf, drain, flush, fresh, ok, putOf, Recorder, watchOf } from './harness.js';

function watch(mvcc: Mvcc, rangeEnd: string, more: Partial<WatchRequest>): Recorder {
  const sink = new Recorder();
  ok(mvcc.watch(watchOf('a', rangeEnd, more), sink));
  drain(mvcc);
  return sink;
}

describe.each([
  ['a key', ''],
  ['a range', 'b'],
])('a watch of %s that requires previous versions', (_name, rangeEnd) => {
  const required = { prevKv: true, requiresPrevKv: true };

  test.each([true, false])('ends if one is compacted, and can begin again as told (flushed: %s)', async (isFlushed) => {
    const { mvcc, store } = await fresh();
    for (const value of ['1', '2', '3']) mvcc.put(putOf('a', value));
    ok(mvcc.compact(3));
    if (isFlushed) await flush(mvcc, store);
    const ended = watch(mvcc, rangeEnd, { ...required, startRevision: 3 });
    expect([ended.received, ended.compactedAt, mvcc.stats().watches]).toEqual([[], 4, 0]);
    expect(watch(mvcc, rangeEnd, { ...required, startRevision: 4 }).received).toEqual(['put a=3@4 (was 2)']);
  });

  test('begins at the compacted revision if that created the key', async () => {
    const { mvcc } = await fresh();
    for (const value of ['1', '2']) mvcc.put(putOf('a', value));
    ok(mvcc.compact(2));
    const { received } = watch(mvcc, rangeEnd, { ...required, startRevision: 2 });
    expect(received).toEqual(['put a=1@2', 'put a=2@3 (was 1)']);
  });

  test('gets them if it is up to date, and a compaction is applied in the same run as the change', async () => {
    const { mvcc } = await fresh();
    mvcc.put(putOf('a', '1'));
    const sink = watch(mvcc, rangeEnd, required);
    ok(mvcc.compact(ok(mvcc.deleteRange(deleteOf('a'))).revision));
    drain(mvcc);
    expect([sink.received, sink.compactedAt]).toEqual([['del a@3 (was 1)'], null]);
  });
});

test('a watch with maxEvents is refused, since that limit would not hold', async () => {
  const { mvcc } = await fresh();
  const request = { ...watchOf('a', ''), maxEvents: 10 };
  expect(() => mvcc.watch(request, new Recorder())).toThrow(/maxGatheredBytes/);
  expect(mvcc.stats().watches).toBe(0);
});
