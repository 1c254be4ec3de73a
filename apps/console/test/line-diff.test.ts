import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { diffLines } from '../src/keys/line-diff.js';

const lines = fc.array(fc.constantFrom('a', 'b', '', '-a'), { maxLength: 7 });

function fewestChanges([first, ...before]: string[], [other, ...after]: string[]): number {
  if (first === undefined) return other === undefined ? 0 : after.length + 1;
  if (other === undefined) return before.length + 1;
  if (first === other) return fewestChanges(before, after);
  return 1 + Math.min(fewestChanges(before, [other, ...after]), fewestChanges([first, ...before], after));
}

it('a difference has both texts, with the fewest changes, unless those exceed the limit', async () => {
  await fc.assert(
    fc.property(lines, lines, (before, after) => {
      const fewest = fewestChanges(before, after);
      const found = diffLines(before, after, fewest) ?? expect.fail('no difference');
      const without = (sign: string): string[] => found.filter((line) => line[0] !== sign).map((line) => line.slice(1));
      expect([without('+'), without('-'), found.length - without(' ').length]).toEqual([
        before,
        after,
        (before.length + after.length - fewest) / 2,
      ]);
      expect(diffLines(before, after, fewest - 1)).toBeUndefined();
    }),
    { numRuns: 500 },
  );
});

it('a changed line is removed before it is added', () => {
  expect(diffLines(['a', 'b', 'c', 'z'], ['a', 'B', 'C', 'z'], 9)).toEqual([' a', '-b', '-c', '+B', '+C', ' z']);
});
