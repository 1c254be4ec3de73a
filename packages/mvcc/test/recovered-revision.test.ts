import { expect, test } from 'vitest';
import { recoveredRevision, revisionFloor } from '../src/index.js';

const NOW = Date.UTC(2027, 0, 1);
const FLOOR = 365 * 86_400 * 50_000;

test('the floor rises by 50,000 a second from 2026 on, and stays under 10^14 for sixty years', () => {
  expect([0, Date.UTC(2026, 0, 1), NOW].map(revisionFloor)).toEqual([0, 0, FLOOR]);
  expect(revisionFloor(Date.UTC(2086, 0, 1))).toBeLessThan(1e14);
});

test.each([
  ['the floor by default', 7, {}, FLOOR],
  ['the floor, if that is further than the bump', 7, { bumpRevision: 1e9, highestRevision: FLOOR - 1 }, FLOOR],
  ['itself with a bump of 0', 7, { bumpRevision: 0, highestRevision: 9 }, 7],
  ['a billion above data that has reached the floor', FLOOR, {}, FLOOR + 1e9],
  ['a billion above backups that have passed the floor', 7, { highestRevision: FLOOR + 5 }, FLOOR + 5 + 1e9],
  ['above such backups with a small bump too', 7, { bumpRevision: 1, highestRevision: FLOOR + 5 }, FLOOR + 6],
  ['the floor and a bump that the floor does not cover', FLOOR - 10, { bumpRevision: 1e9 }, FLOOR + 1e9],
])('the revision becomes %s', (_title, revision, raise, expected) => {
  expect(recoveredRevision(revision, raise, NOW)).toBe(expected);
});

test.each([7, FLOOR - 10])('a second restore of revision %d is above the first, with any bump', (revision) => {
  for (const bumpRevision of [undefined, 1, 1e9, 1e13]) {
    const at = (nowMs: number) => recoveredRevision(revision, { bumpRevision }, nowMs);
    expect(at(NOW + 1000) - at(NOW)).toBe(50_000);
  }
});

test.each([-1, 0.5, Number.NaN, 2 ** 52])('a bump of %d is refused', (bumpRevision) => {
  expect(() => recoveredRevision(7, { bumpRevision }, NOW)).toThrow(RangeError);
});
