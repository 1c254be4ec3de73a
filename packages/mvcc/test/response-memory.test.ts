import { MemoryStore } from '@understudy/store/testing';
import { expect, test } from 'vitest';
import { open, opRange, putOf } from './harness.js';

test('one large value among small ones does not make the estimate of a range many times its size', async () => {
  const mvcc = await open(new MemoryStore(), null);
  mvcc.put(putOf('a', 'v'.repeat(2 ** 20)));
  for (let i = 0; i < 2000; i++) mvcc.put(putOf(`k${i}`, 'v'));
  const { totalBytes } = mvcc.memoryOfResponse({ compare: [], success: [opRange('\0', '\0')], failure: [] });
  expect(totalBytes).toBeLessThan(4 * 2 ** 20);
});
