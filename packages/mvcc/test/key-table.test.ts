import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { END_OF_KEYS } from '../src/contracts/key-bytes.js';
import { MAX_ROWS } from '../src/key-index/key-page.js';
import { KeyTable } from '../src/key-index/key-table.js';

test('a search finds the place of a key among others with common prefixes, in byte order', async () => {
  const key = fc.string({ unit: fc.constantFrom('\0', 'a', '\xff'), maxLength: 6 });
  await fc.assert(
    fc.property(fc.uniqueArray(key, { maxLength: 64, size: 'max' }), key, (keys, other) => {
      const table = new KeyTable();
      const ids = keys.sort().map((each) => table.add(each).id);
      for (const wanted of [...keys, other, END_OF_KEYS]) {
        const below = keys.filter((each) => each < wanted).length;
        expect(table.search(ids, wanted)).toBe(keys.includes(wanted) ? below : ~below);
      }
    }),
  );
});

test('keys keep their names while others come and go, and the rows of removed ones are used again', () => {
  const table = new KeyTable();
  const names = new Map<number, string>();
  let made = 0;
  for (const kept of [2, 3, 1000, 7, 5]) {
    while (names.size < 2 * MAX_ROWS) {
      const name = `${made++}`.padEnd(made % 50, '\xe9');
      names.set(table.add(name).id, name);
    }
    expect(Math.max(...names.keys())).toBe(2 * MAX_ROWS - 1);
    expect([...names.keys()].map((id) => table.entry(id).key)).toEqual([...names.values()]);
    for (const id of names.keys()) {
      if (id % kept === 0 && id < MAX_ROWS) continue;
      table.remove(id);
      names.delete(id);
    }
    expect(table.isLive(MAX_ROWS + 1)).toBe(false);
  }
});

test('a key does not inherit the versions of the one that had its row', () => {
  const table = new KeyTable();
  table.add('stays');
  const gone = table.add('gone');
  gone.set(2, 0, 2, 1, 0, 0);
  gone.advance(3, 1, 0, 0, 0, 0);
  table.remove(gone.id);
  expect(table.add('new')).toMatchObject({ id: gone.id, count: 1 });
});
