import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { defineState } from '../../src/index.js';
import { PartialDigest, wholeDigest } from '../../src/state/typed/digest.js';
import { MAX_FIELDS, Walk } from '../../src/state/typed/walk.js';

const records = (length: number) => Array.from({ length }, (_, id) => ({ id, price: 40 }));

function inParts(data: object, command?: () => void) {
  const digest = new PartialDigest(data, '');
  for (let parts = 1; ; parts++) {
    const hash = digest.addPart();
    if (hash !== null) return { hash, basis: digest.basis(command !== undefined && parts > 1), parts };
    command?.();
  }
}

it('a restart does not change a digest', async () => {
  const any = fc.anything({
    withMap: true,
    withSet: true,
    withDate: true,
    withBigInt: true,
    withTypedArray: true,
    withNullPrototype: true,
    withBoxedValues: true,
  });
  await fc.assert(fc.property(any, (value) => wholeDigest([value]) === wholeDigest([structuredClone(value)])));
});

it('different values have different digests, and the order of fields does not count', () => {
  const long = 'x'.repeat(200_000);
  const values = [
    1,
    '1',
    1n,
    null,
    undefined,
    [1, 2],
    [[1], 2],
    {},
    [],
    new Map(),
    new Set(),
    new Set([1, 2]),
    new Set([2, 1]),
    { a: 1 },
    { b: 1 },
    new Map([[1, 0]]),
    new Map([[2, 0]]),
    new Date(1),
    new Date(2),
    `${long}a`,
    `${long}b`,
    Buffer.from(`${long}a`),
    Buffer.from(`${long}b`),
  ];
  expect(new Set(values.map((value) => wholeDigest([value]))).size).toBe(values.length);
  expect(wholeDigest({ a: 1, b: 2 })).toBe(wholeDigest({ b: 2, a: 1 }));
});

it('members agree although commands run between the parts, and one changed record shows', () => {
  const digestOf = (price: number) => {
    const map = new Map(records(20_000).entries());
    map.set(19_000, { id: 0, price });
    let next = 0;
    return inParts({ map }, () => {
      map.delete(++next);
      for (const record of records(6000)) map.set(next * 100_000 + record.id, record);
    });
  };
  const first = digestOf(40);
  expect(first.parts).toBe(5);
  expect(digestOf(40)).toEqual(first);
  expect(digestOf(41)).toEqual({ ...first, hash: expect.not.stringContaining(first.hash) });
});

it('a shared object is visited once, and a cycle ends', () => {
  const bookings: object[] = [];
  const show = { seats: records(2000), bookings };
  for (let seat = 0; seat < 1000; seat++) bookings.push({ show, seat });
  expect(inParts({ bookings }).parts).toBe(1);
});

it('a member on which a constant is still shared is not taken for different', () => {
  const digests = (length: number) =>
    [true, false].map((isShared) => {
      const a = records(length);
      const state = { a, b: isShared ? a : records(length), count: 0 };
      return inParts(state, () => state.count++);
    });
  const [[small, smallCopy], [large, largeCopy]] = [digests(100), digests(5000)];
  expect(small).toEqual(smallCopy);
  expect(large?.hash).not.toBe(largeCopy?.hash);
  expect(large?.basis).not.toBe(largeCopy?.basis);
});

it('an object with too many fields is skipped and named', () => {
  const walk = new Walk({ byId: { ...new Array(MAX_FIELDS + 1).fill(0) } }, 'state', { begin: () => '' });
  expect([walk.advance(10), walk.skipped]).toEqual([true, ['state.byId']]);
});

it('an object that has shrunk is compared again after a save', () => {
  const state = defineState({ initial: { byId: {} as Record<number, number> }, commands: { nothing() {} } })();
  const { byId } = state.data;
  for (let id = 0; id <= MAX_FIELDS; id++) byId[id] = 0;
  const skipped = state.digest?.();
  for (let id = 1; id <= MAX_FIELDS; id++) delete byId[id];
  expect(state.digest?.()).toBe(skipped);
  state.serialize();
  expect(state.digest?.()).toBe(wholeDigest({ byId: { 0: 0 } }));
});
