import { expect, test } from 'vitest';
import { isVouchedFor } from '../src/peer-pins.js';

const VOTERS = [1, 2, 3];

test.each<[string, Record<number, number[]>, boolean]>([
  ['two of three voters are enough', { 1: VOTERS, 2: VOTERS }, true],
  ['one voter is not enough', { 1: VOTERS }, false],
  ['half of the voters are not enough', { 1: [1, 2], 5: [1, 2] }, false],
  ['standbys, which know no voters, are not enough', { 5: [], 6: [], 7: [] }, false],
  ['no majority is enough if a peer knows the id as a voter', { 1: VOTERS, 2: VOTERS, 5: [2, 4, 5] }, false],
])('for a member that joins, %s', (_title, witnesses, isEnough) => {
  const byId = new Map(Object.entries(witnesses).map(([id, voters]) => [Number(id), voters]));
  expect(isVouchedFor(4, byId)).toBe(isEnough);
});
