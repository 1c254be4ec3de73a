import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkTxn, type RequestOp } from '../src/index.js';
import { opDelete, opPut, opTxn, text } from './harness.js';

type Covers = (key: string) => boolean;

/** The rule itself: the writes that `ops` may make after `earlier` ones, or null if a put meets one. */
function writesOf(ops: readonly RequestOp[], earlier: readonly Covers[]): Covers[] | null {
  const writes: Covers[] = [];
  for (const { requestDeleteRange: request } of ops) {
    if (request === undefined) continue;
    const [from, to] = [text(request.key), text(request.rangeEnd)];
    writes.push((key) => (to === '' ? key === from : key >= from && key < to));
  }
  for (const { requestTxn } of ops) {
    if (requestTxn === undefined) continue;
    const before = [...earlier, ...writes];
    const [success, failure] = [writesOf(requestTxn.success, before), writesOf(requestTxn.failure, before)];
    if (success === null || failure === null) return null;
    writes.push(...success, ...failure);
  }
  for (const { requestPut } of ops) {
    if (requestPut === undefined) continue;
    const put = text(requestPut.key);
    if ([...earlier, ...writes].some((covers) => covers(put))) return null;
    writes.push((key) => key === put);
  }
  return writes;
}

test('a transaction is refused exactly if a put may follow another write of its key', async () => {
  const key = fc.constantFrom(...'abcdefghij');
  const end = fc.oneof(fc.constantFrom('', '', '\0'), key);
  const opsAt = (depth: number): fc.Arbitrary<RequestOp[]> => {
    const writes = [key.map((k) => opPut(k)), fc.tuple(key, end).map(([k, e]) => opDelete(k, e))];
    if (depth === 0) return fc.array(fc.oneof(...writes), { maxLength: 2 });
    const inner = opsAt(depth - 1);
    const nested = fc.tuple(inner, inner).map(([success, failure]) => opTxn([], success, failure));
    return fc.array(fc.oneof(...writes, nested), { maxLength: 3 });
  };
  const outcomes = new Set<string | null>();
  await fc.assert(
    fc.property(opsAt(3), opsAt(2), (success, failure) => {
      const reason = checkTxn({ compare: [], success, failure }, 128);
      expect(reason).toBe(writesOf([opTxn([], success, failure)], []) === null ? 'duplicate-key' : null);
      outcomes.add(reason);
    }),
    { numRuns: 2000 },
  );
  expect(outcomes.size).toBe(2);
});
