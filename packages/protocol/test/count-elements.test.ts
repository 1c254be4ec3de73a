import { expect, it } from 'vitest';
import { Compare, PutRequest, TxnRequest, WatchCreateRequest, WatchRequest } from '../src/index.js';
import { countEncodedElements } from '../src/internal/index.js';

const countOf = (request: TxnRequest): number => countEncodedElements(TxnRequest, TxnRequest.encode(request));

it('the elements of nested lists are counted, and the bytes of a value are not', () => {
  const requestPut = PutRequest.create({ key: Buffer.from('k'), value: Buffer.alloc(1000, 0x12) });
  const requestTxn = TxnRequest.create({ compare: [Compare.create()], failure: [{ requestPut }, { requestPut }] });
  expect(countOf(TxnRequest.create({ success: [{ requestTxn }, { requestPut }] }))).toBe(5);
});

it('a packed list counts at least its elements', () => {
  const createRequest = WatchCreateRequest.create({ filters: Array(300).fill(1) });
  expect(countEncodedElements(WatchRequest, WatchRequest.encode({ createRequest }))).toBeGreaterThanOrEqual(300);
});

it('a message that is nested too deeply is refused', () => {
  let request = TxnRequest.create();
  for (let depth = 0; depth < 60; depth++) request = TxnRequest.create({ success: [{ requestTxn: request }] });
  expect(() => countOf(request)).toThrow(expect.objectContaining({ code: 'too-deep' }));
});
