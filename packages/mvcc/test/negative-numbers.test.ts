/** A limit or a revision below zero means none, on every path of a read. */
import { expect, test } from 'vitest';
import { SortOrder } from '../src/index.js';
import { fresh, ok, opRange, putOf, rangeOf, text } from './harness.js';

test.each([
  { limit: -1 },
  { limit: -1, sortOrder: SortOrder.descend },
  { limit: Number.MIN_SAFE_INTEGER, sortOrder: SortOrder.descend },
  { revision: -1 },
])('%j', async (numbers) => {
  const { mvcc } = await fresh();
  for (const key of '0abc') mvcc.put(putOf(key));
  const txn = { compare: [], success: [opRange('a', 'z', numbers)], failure: [] };
  const lists = [
    ok(mvcc.range(rangeOf('a', 'z', numbers))).kvs,
    ok(mvcc.openRange(rangeOf('a', 'z', numbers))).cursor.next(10, 1000),
    ok(mvcc.txn(txn)).responses[0]?.responseRange?.kvs,
    ok(mvcc.openTxn(txn)).responses[0]?.range?.next(10, 1000),
  ];
  const expected = 'sortOrder' in numbers ? 'c,b,a' : 'a,b,c';
  for (const kvs of lists) expect(kvs?.map(({ key }) => text(key)).join()).toBe(expected);
});
