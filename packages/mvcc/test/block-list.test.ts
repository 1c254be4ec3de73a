import { expect, test } from 'vitest';
import { BlockList } from '../src/collections/block-list.js';

test('a list of many blocks has what was added and replaced, and nothing else', () => {
  const list = new BlockList();
  const count = 3 * 4096 + 5;
  for (let i = 0; i < count; i++) list.push(i);
  for (const at of [0, 4095, 4096, count - 1]) list.replace(at, -at);
  expect(list.length).toBe(count);
  expect([0, 1, 4095, 4096, 4097, count - 1].map((at) => list.at(at))).toEqual([0, 1, -4095, -4096, 4097, 1 - count]);
  expect([count, 5 * 4096, -1].map((at) => list.at(at))).toEqual([undefined, undefined, undefined]);
});
