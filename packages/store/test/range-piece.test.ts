import { expect, test } from 'vitest';
import { endOfPiece } from '../src/range-piece.js';

test.each([
  ['keys in a narrow part of the range', 12, 10],
  ['keys that cannot be told apart', 40, 100],
])('the pieces cover a range of %s', async (_, prefixBytes, largest) => {
  const keys = Array.from({ length: 100 }, (_, n) => Buffer.concat([Buffer.alloc(prefixBytes, 7), Buffer.of(n)]));
  const count = (from: Uint8Array, to: Uint8Array) =>
    keys.filter((key) => key.compare(from) >= 0 && key.compare(to) < 0).length;
  const end = Uint8Array.of(200);
  const sizes: number[] = [];
  for (let from: Uint8Array = Uint8Array.of(0); from !== end;) {
    const to = await endOfPiece(from, end, 10, async (key) => count(from, key));
    sizes.push(count(from, to));
    from = to;
  }
  expect(sizes.reduce((a, b) => a + b)).toBe(100);
  expect(Math.max(...sizes)).toBeLessThanOrEqual(largest);
  expect(sizes.length).toBeLessThanOrEqual(21);
});
