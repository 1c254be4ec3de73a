import { expect, test } from 'vitest';
import { decodeAlarms } from '../src/schema/alarms.js';
import { encodeIntegers } from '../src/schema/protobuf-fields.js';

const MEMBER = 0xfe9e_05c5_2164_694dn;

test.each([
  ['no member', true, [7n]],
  ['a member', false, [MEMBER]],
  ['the whole cluster', false, [0n]],
  ['a member and no member', false, [7n, MEMBER]],
])('CORRUPT for %s is a fence: %s', (_, isFenced, ids) => {
  const keys = ids.map((id) => encodeIntegers([id, 2n]));
  expect(decodeAlarms(keys, [Buffer.from(MEMBER.toString(16))])).toEqual({ names: ['CORRUPT'], isFenced });
});
