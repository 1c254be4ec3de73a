import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Word } from '../src/key-index/long-history.js';
import { PageHistories } from '../src/key-index/page-histories.js';

const rows = 40;
/** Around the lengths at which a history moves, becomes long, or gets another block. */
const amount = fc.oneof(fc.nat(5), fc.integer({ min: 62, max: 66 }), fc.integer({ min: 1020, max: 1030 }));
const change = fc.record({ firstRow: fc.nat(3), everyRow: fc.boolean(), grows: fc.boolean(), amount });

test('each row keeps its versions while histories grow and shrink', async () => {
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 25, size: 'max' }), (changes) => {
      const histories = new PageHistories(rows);
      const model = Array.from({ length: rows }, (): number[] => []);
      let main = 2 ** 32 - 500;
      for (const { firstRow, everyRow, grows, amount } of changes) {
        for (let row = firstRow; row < (everyRow && amount < 100 ? rows : firstRow + 1); row++) {
          const mains = model[row] as number[];
          if (!grows) histories.dropOldest(row, mains.splice(0, amount).length);
          for (let i = 0; grows && i < amount; i++) {
            mains.push(++main);
            histories.push(row, main, row, -1, main % 1000);
          }
        }
      }
      const found = model.map((_, row) =>
        Array.from({ length: histories.count(row) }, (_, at) => {
          const word = (which: Word): number => histories.word(row, at, which);
          return `${word(Word.mainHigh) * 2 ** 32 + word(Word.mainLow)} ${word(Word.mark)} ${word(Word.size)}`;
        }).join(),
      );
      expect(found).toEqual(model.map((mains, row) => mains.map((each) => `${each} ${row} ${each % 1000}`).join()));
      for (let row = 0; row < rows; row++) histories.dropOldest(row, histories.count(row));
      expect(histories.isEmpty).toBe(true);
    }),
    { numRuns: 40 },
  );
});
