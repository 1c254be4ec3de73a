import { expect, test } from 'vitest';
import { KeySet } from '../src/key-index/key-set.js';

test('a set of keys has the size that a Set has', () => {
  const [keys, model] = [new KeySet(), new Set<string>()];
  for (let i = 0; i < 20_000; i++) {
    const key = `${(i * i) % 4999}`;
    const isAdded = i < 10_000 ? i % 4 !== 0 : i % 4 === 0;
    for (const each of [keys, model]) isAdded ? each.add(key) : each.delete(key);
    if (keys.size !== model.size) expect.fail(`${keys.size} keys instead of ${model.size} after ${i} changes`);
  }
  expect(keys.size).toBeGreaterThan(0);
});
