/** Compaction advances while readers overlap, and the readers see no difference. */
import { expect, test } from 'vitest';
import type { Mvcc } from '../src/index.js';
import { compareOf, deleteOf, drain, fresh, ok, opRange, putOf, rangeOf } from './harness.js';

const KEYS = 10;

function overwriteAll(mvcc: Mvcc): void {
  for (let key = 0; key < KEYS; key++) mvcc.put(putOf(`k${key}`, `at ${mvcc.revision}`));
}

/** Starts a read. The returned function finishes it, and compares it with the same read made at once. */
type Reader = (mvcc: Mvcc) => () => void;

const rangeReader =
  (sortOrder: 0 | 2): Reader =>
  (mvcc) => {
    const request = rangeOf('k', 'l', { sortOrder });
    const { kvs } = ok(mvcc.range(request));
    const { cursor } = ok(mvcc.openRange(request));
    const first = cursor.next(1, 1e6);
    return () => {
      expect([...first, ...cursor.next(KEYS, 1e6)]).toEqual(kvs);
      cursor.close();
    };
  };

const hashReader: Reader = (mvcc) => {
  const { hash } = ok(mvcc.hashKv(0));
  const { walk } = ok(mvcc.openHash(0));
  walk.step(1);
  return () => {
    expect(walk.step(1e6)?.hash).toBe(hash);
    walk.close();
  };
};

const txnReader: Reader = (mvcc) => {
  const old = { revision: mvcc.compactedRevision };
  const { kvs } = ok(mvcc.range(rangeOf('k', 'l', old)));
  const request = { compare: [compareOf('absent')], success: [opRange('k', 'l', old)], failure: [] };
  const { comparisons } = ok(mvcc.openComparisons(request));
  return () => {
    while (!comparisons.step());
    const [response] = ok(mvcc.openTxn(request, comparisons)).responses;
    const cursor = response !== undefined && 'range' in response ? response.range : undefined;
    comparisons.close();
    expect(cursor?.next(KEYS, 1e6)).toEqual(kvs);
    cursor?.close();
  };
};

test.each([
  ['ranges', rangeReader(0)],
  ['sorted ranges', rangeReader(2)],
  ['hashes', hashReader],
  ['transactions', txnReader],
])('history stays bounded while %s overlap and the compacted revision keeps moving', async (_, startRead) => {
  const { mvcc } = await fresh({ compactionStepKeys: 4 });
  const reads: (() => void)[] = [];
  for (let round = 0; round < 60; round++) {
    overwriteAll(mvcc);
    ok(mvcc.compact(mvcc.revision));
    overwriteAll(mvcc);
    reads.push(startRead(mvcc));
    if (reads.length > 3) reads.shift()?.();
    // Too few steps to finish before the next compaction.
    for (let step = 0; step < 4; step++) mvcc.step();
    expect(mvcc.stats().compacting).toBe(true);
    expect(mvcc.stats().records).toBeLessThan(16 * KEYS);
  }
});

test('compaction stops at the oldest pinned revision until its last reader closes', async () => {
  const { mvcc } = await fresh();
  overwriteAll(mvcc);
  const cursors = [5, 5, 8].map((revision) => ok(mvcc.openRange(rangeOf('k', 'l', { revision }))).cursor);
  ok(mvcc.compact(10));
  const reached = cursors.map((cursor) => {
    cursor.close();
    drain(mvcc);
    return mvcc.physicallyCompactedRevision;
  });
  expect(reached).toEqual([5, 8, 10]);
});

test.each(['shortens', 'removes'])('a hash is unchanged if compaction %s the history that it is in', async (effect) => {
  const { mvcc } = await fresh();
  for (let i = 0; i < 40; i++) mvcc.put(putOf(i === 0 ? 'b' : 'a'));
  if (effect === 'removes') mvcc.deleteRange(deleteOf('a'));
  mvcc.put(putOf('c'));
  ok(mvcc.compact(mvcc.revision));
  const finish = hashReader(mvcc);
  drain(mvcc);
  expect(mvcc.stats().compacting).toBe(false);
  finish();
});
