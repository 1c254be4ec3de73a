import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { KeyValue, RangeRequest } from '../src/index.js';
import { deleteOf, fresh, ok, opDelete, opPut, putOf, rangeOf, text } from './harness.js';
import { Model, type ModelChange } from './model.js';

const nameOf = (key: number): string => `k${String(key).padStart(2, '0')}`;

/** Few values, and several keys in one revision, make ties in every sort target. Null deletes the key. */
const revision = fc.uniqueArray(fc.tuple(fc.nat(39), fc.constantFrom(null, '', 'a', 'ab', 'b', 'ccc')), {
  selector: ([key]) => key,
  minLength: 1,
  maxLength: 10,
});
const history = fc.array(revision, { minLength: 1, maxLength: 15, size: 'max' });
const bound = fc.oneof({ arbitrary: fc.constant(0), weight: 5 }, fc.nat(16));
const options = fc.record({
  limit: fc.oneof(fc.nat(5), fc.integer({ min: -1, max: 41 })),
  revision: fc.oneof(fc.constant(0), fc.nat(16)),
  sortOrder: fc.constantFrom(0, 1, 2),
  sortTarget: fc.constantFrom(0, 1, 2, 3, 4),
  minModRevision: bound,
  maxModRevision: bound,
  minCreateRevision: bound,
  maxCreateRevision: bound,
});

const SORT_FIELDS = ['key', 'version', 'create', 'main', 'value'] as const;

/** Fetches, filters, sorts and cuts, one after the other. */
function expected(model: Model, request: RangeRequest, visible: number) {
  const { limit, sortOrder, minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  const all = model.range(text(request.key), text(request.rangeEnd), request.revision || visible);
  const isBounded = minModRevision + maxModRevision + minCreateRevision + maxCreateRevision > 0;
  const fetched = limit > 0 && sortOrder === 0 && !isBounded ? all.slice(0, limit + 1) : all;
  const field = SORT_FIELDS[request.sortTarget] ?? 'key';
  const ascending = (a: ModelChange, b: ModelChange): number =>
    Number(a[field] > b[field]) - Number(a[field] < b[field]);
  const sorted = fetched
    .filter(({ main }) => main >= minModRevision && main <= (maxModRevision || main))
    .filter(({ create }) => create >= minCreateRevision && create <= (maxCreateRevision || create))
    .toSorted((a, b) => (sortOrder === 2 ? ascending(b, a) : ascending(a, b)));
  const kvs = sorted.slice(0, limit > 0 ? limit : undefined).map(({ key, value, main }) => `${key}=${value}@${main}`);
  return { kvs, count: all.length, more: kvs.length < sorted.length };
}

function described({ kvs, count, more }: { kvs: readonly KeyValue[]; count: number; more: boolean }) {
  return { kvs: kvs.map((kv) => `${text(kv.key)}=${text(kv.value)}@${kv.modRevision}`), count, more };
}

test('a range gives what a full sort gives: at once, in steps and in a transaction, in every order and with every bound', async () => {
  const requests = fc.array(fc.tuple(options, fc.integer({ min: 1, max: 12 })), { minLength: 10, maxLength: 10 });
  const property = fc.asyncProperty(history, requests, async (revisions, asked) => {
    const { mvcc } = await fresh();
    const model = new Model();
    for (const changes of revisions) {
      const success = changes.map(([key, value]) =>
        value === null ? opDelete(nameOf(key)) : opPut(nameOf(key), value),
      );
      ok(mvcc.txn({ compare: [], success, failure: [] }));
      for (const [key, value] of changes) {
        if (value === null) model.delete(nameOf(key), null);
        else model.put(nameOf(key), value, 0n);
      }
      model.end();
    }
    for (const [fields, stepKeys] of asked) {
      const request = rangeOf('k02', 'k38', { ...fields, revision: Math.min(fields.revision, model.revision) });
      const wanted = expected(model, request, model.revision);
      expect(described(ok(mvcc.range(request)))).toEqual(wanted);

      const { cursor } = ok(mvcc.openRange(request));
      for (let isDone = false; !isDone;) {
        isDone = cursor.prepare(stepKeys);
        if (request.limit > 0) expect(cursor.ordered.keys).toBeLessThanOrEqual(request.limit + 1);
      }
      expect(described({ kvs: cursor.next(100, 1e6), count: cursor.count, more: cursor.more })).toEqual(wanted);
      cursor.close();

      const success = [opPut(nameOf(stepKeys), 'b'), { requestRange: request }];
      const found = ok(mvcc.txn({ compare: [], success, failure: [] })).responses[1]?.responseRange;
      model.put(nameOf(stepKeys), 'b', 0n);
      model.end();
      expect(found && described(found)).toEqual(expected(model, request, model.revision));
    }
  });
  await fc.assert(property, { numRuns: 150 });
});

test('a range by value with a limit counts only the values that it keeps', async () => {
  const { mvcc } = await fresh();
  for (const [key, value] of ['z'.repeat(100), 'y'.repeat(50), 'bb', 'a', 'x'.repeat(70)].entries()) {
    mvcc.put(putOf(nameOf(key), value));
  }
  const { cursor } = ok(mvcc.openRange(rangeOf('k', 'l', { sortOrder: 1, sortTarget: 4, limit: 1 })));
  const kept: number[] = [];
  for (let step = 0; step < 5; step++) {
    cursor.prepare(1);
    kept.push(cursor.ordered.valueBytes);
  }
  expect(kept).toEqual([100, 150, 52, 3, 3]);
  expect(cursor.next(10, 1e6).map(({ value }) => text(value))).toEqual(['a']);
  cursor.close();
});

test('the keys that a limit keeps stay at their revision during writes and compaction', async () => {
  const { mvcc } = await fresh();
  for (let i = 0; i < 180; i++) mvcc.put(putOf(nameOf((i * 7) % 90), String(i % 11)));
  const request = rangeOf('k', 'l', { sortOrder: 2, sortTarget: 4, limit: 30 });
  const whole = ok(mvcc.range(request));
  const { cursor } = ok(mvcc.openRange(request));
  for (let i = 0; !cursor.prepare(4); i++) {
    mvcc.put(putOf(`${nameOf(i * 3)}x`, 'new'));
    mvcc.deleteRange(deleteOf(nameOf(i * 3)));
    mvcc.compact(mvcc.revision);
    while (mvcc.step());
  }
  expect([cursor.count, cursor.more, cursor.next(100, 1e6)]).toEqual([90, true, whole.kvs]);
  cursor.close();
});
