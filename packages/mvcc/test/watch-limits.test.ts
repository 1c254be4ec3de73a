/** Watches that end rather than get an event without its previous version, or more events than fit into memory. */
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

test('a watch ends at a revision with too many events, but not at as many in several revisions', async () => {
  const { mvcc } = await fresh();
  const [few, enough] = [9, 10].map((maxEvents) => watch(mvcc, 'b', { maxEvents })) as [Recorder, Recorder];
  for (let i = 0; i < 10; i++) mvcc.put(putOf(`a${i}`));
  mvcc.endApply();
  const { revision } = ok(mvcc.deleteRange(deleteOf('a', 'b')));
  mvcc.endApply();
  expect([few.received.length, few.compactedAt]).toEqual([10, revision + 1]);
  expect([enough.received.length, enough.compactedAt]).toEqual([20, null]);
  expect(watch(mvcc, 'b', { maxEvents: 9, startRevision: revision }).compactedAt).toBe(revision + 1);
});
