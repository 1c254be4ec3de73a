import { expect, it } from 'vitest';
import { ProtocolError } from '../src/index.js';
import { readFields } from '../src/internal/read-fields.js';

const read = (hex: string) => [...readFields(Buffer.from(hex, 'hex'))];

it('fields are read in order, and integers are signed and keep 64 bits', () => {
  expect(read('1202070808feffffffffffffffff011200')).toEqual([
    [2, Uint8Array.of(7, 8)],
    [1, -2n],
    [2, new Uint8Array(0)],
  ]);
});

it.each([
  ['a truncated varint', '0880'],
  ['a truncated value', '120207'],
  ['field number 0', '0001'],
  ['a fixed-size field', '0d08010801'],
])('%s is rejected', (_what, hex) => {
  expect(() => read(hex)).toThrow(ProtocolError);
});
