import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { type Allowance, type Mvcc, NO_RESPONSE, type RequestOp, type TxnRequest } from '../src/index.js';
import { deleteOf, flush, fresh, ok, opDelete, opPut, opRange, opTxn, putOf } from './harness.js';

const MIB = 2 ** 20;
const txnOf = (...success: RequestOp[]): TxnRequest => ({ compare: [], success, failure: [] });

function measure(mvcc: Mvcc, request: TxnRequest, maxBytes = Number.POSITIVE_INFINITY) {
  const counting = mvcc.measureWrite(request, maxBytes);
  for (let steps = 1; ; steps++) {
    const step = counting.next();
    if (step.done === true) return { ...step.value, steps };
  }
}

function allow(maxBytes: number): Allowance & { bytes: number } {
  return {
    bytes: 0,
    take(bytes) {
      this.bytes += bytes;
      return this.bytes <= maxBytes;
    },
  };
}

function apply(mvcc: Mvcc, request: TxnRequest, allowance?: Allowance) {
  const begun = mvcc.startTxn(request, allowance);
  if (!('step' in begun)) return begun;
  for (;;) {
    const done = begun.step();
    if (done !== null) return done.result;
  }
}

test('a few large values among many small ones are all counted, in steps', async () => {
  const { mvcc } = await fresh();
  for (let at = 0; at < 5000; at++) mvcc.put(putOf(`k${at}`, at % 1000 === 7 ? 'v'.repeat(MIB) : 'v'));
  const { responseBytes, steps } = measure(mvcc, txnOf(opDelete('k', 'l', true)));
  expect(Math.floor(responseBytes / MIB)).toBe(7);
  expect(steps).toBeGreaterThan(2);
  expect(measure(mvcc, txnOf(opDelete('k', 'l', true)), 1000).steps).toBe(1);
  expect(measure(mvcc, txnOf(opDelete('k', 'l'))).responseBytes).toBe(0);
  expect(measure(mvcc, txnOf(opRange('k', 'l', { limit: 1 }))).responseBytes).toBeLessThan(1000);
});

test('the values that ignoreValue writes again are counted', async () => {
  const { mvcc } = await fresh();
  for (const key of 'ab') mvcc.put(putOf(key, 'v'.repeat(MIB)));
  const request = txnOf(...[...'ab'].map((key) => opPut(key, '', { ignoreValue: true })));
  expect(Math.floor(measure(mvcc, request).rewrittenBytes / MIB)).toBe(2);
});

test('the deletion of a range is counted by its keys, not by their values', async () => {
  const { mvcc } = await fresh();
  for (const key of ['a', 'b'.repeat(1000), 'c']) mvcc.put(putOf(key, 'v'.repeat(MIB)));
  const request = txnOf(opTxn([], [opDelete('a', 'c')]));
  expect(mvcc.measureWrite(request, 0, true).next().value?.deletionBytes).toBe(2 * 170 + 3 * 1001);
});

const key = fc.constantFrom(...'abcdefgh');
const end = fc.constantFrom('', 'e', 'z');
const value = fc.nat(3000).map((length) => 'v'.repeat(length));
const rangeOptions = fc.record({
  limit: fc.nat(3),
  revision: fc.nat(4),
  sortOrder: fc.constantFrom(0, 1, 2),
  sortTarget: fc.constantFrom(0, 3, 4),
  keysOnly: fc.boolean(),
});
const flat = fc.oneof(
  fc.tuple(key, value, fc.boolean()).map(([name, text, prevKv]) => opPut(name, text, { prevKv })),
  fc.tuple(key, end, fc.boolean()).map(([from, to, prevKv]) => opDelete(from, to, prevKv)),
  fc.tuple(key, end, rangeOptions).map(([from, to, more]) => opRange(from, to, more)),
);
const operations = fc.array(
  fc.oneof(
    flat,
    flat,
    fc.array(flat).map((inner) => opTxn([], inner)),
  ),
  { maxLength: 5 },
);
const history = fc.array(fc.tuple(key, value), { minLength: 4, maxLength: 20 });

test('a write is applied alike with any allowance, and its response fits into what was counted', async () => {
  await fc.assert(
    fc.property(history, operations, fc.nat(8000), async (puts, success, maxBytes) => {
      const [whole, limited, unanswered] = [await fresh(), await fresh(), await fresh()];
      for (const { mvcc } of [whole, limited, unanswered]) for (const [name, text] of puts) mvcc.put(putOf(name, text));
      const request = txnOf(...success);
      const [counted, used] = [measure(whole.mvcc, request), allow(Number.POSITIVE_INFINITY)];
      const expected = apply(whole.mvcc, request, used);
      expect(used.bytes).toBeLessThanOrEqual(counted.responseBytes);
      const outcome = apply(limited.mvcc, request, allow(maxBytes));
      if (used.bytes <= maxBytes) expect(outcome).toEqual(expected);
      else expect(outcome).toMatchObject({ ok: true, isIncomplete: true });
      expect(apply(unanswered.mvcc, request, NO_RESPONSE).ok).toBe(expected.ok);
      for (const { mvcc } of [limited, unanswered]) expect(mvcc.hashKv(0)).toEqual(whole.mvcc.hashKv(0));
    }),
    { numRuns: 500 },
  );
});

test('a write that nobody waits for reads no value', async () => {
  const { mvcc, store } = await fresh({ cacheBytes: 0 });
  for (const name of 'abcdef') mvcc.put(putOf(name, 'v'));
  await flush(mvcc, store);
  const reads = vi.spyOn(store, 'getSync');
  mvcc.put(putOf('a', 'w', { prevKv: true }), NO_RESPONSE);
  mvcc.startDeleteRange(deleteOf('b', '', true), NO_RESPONSE);
  const byValue = opRange('c', 'z', { sortOrder: 1, sortTarget: 4 });
  const outcome = apply(mvcc, txnOf(opRange('c'), byValue, opDelete('c', 'e', true)), NO_RESPONSE);
  expect(ok(outcome).responses[2]?.responseDeleteRange?.deleted).toBe(2);
  expect(reads).not.toHaveBeenCalled();
  mvcc.put(putOf('f', 'w', { prevKv: true }));
  expect(reads).toHaveBeenCalledOnce();
});
