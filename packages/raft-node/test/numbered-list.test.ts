import { strictEqual } from 'node:assert';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { NumberedList } from '../src/requests/numbered-list.js';

test('items are found by their numbers, from 1 on, until they are deleted', () => {
  const list = new NumberedList<{ name: string }>();
  const [a, b, c] = [{ name: 'a' }, { name: 'b' }, { name: 'c' }];
  for (const item of [a, b, c]) list.push(item);
  expect([list.get(0), list.get(1), list.get(3), list.get(4), list.next]).toEqual([undefined, a, c, undefined, 4]);
  list.delete(2);
  list.delete(2);
  list.delete(9);
  expect([list.size, list.get(2), list.values()]).toEqual([2, undefined, [a, c]]);
});

test('numbers stay the same while the list is cut, also with an item that outlives the others', () => {
  const list = new NumberedList<{ number: number }>();
  const waiting = new Set<number>();
  for (let number = 1; number <= 20_000; number++) {
    strictEqual(list.next, number);
    list.push({ number });
    waiting.add(number);
    // Number 5,000 stays until 15,000; the others for 10 steps.
    const ended = number === 15_000 ? 5_000 : number - 10;
    if (ended > 0 && (ended !== 5_000 || number === 15_000)) {
      list.delete(ended);
      waiting.delete(ended);
    }
    strictEqual(list.get(number)?.number, number);
    strictEqual(list.size, waiting.size);
  }
  expect(list.values().map(({ number }) => number)).toEqual([...waiting]);
});

test('items that are deleted soon never reach the old generation of the heap', () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const oldBytes = (): number =>
    getHeapSpaceStatistics().find(({ space_name }) => space_name === 'old_space')?.space_used_size ?? 0;
  const list = new NumberedList<number[]>();
  // After two collections the list itself is old, as in a member that has run for a while.
  collect();
  collect();
  const before = oldBytes();
  for (let number = 1; number <= 50_000; number++) {
    list.push(new Array<number>(100).fill(number));
    list.delete(number - 50);
  }
  expect(oldBytes() - before).toBeLessThan(5_000_000);
});
