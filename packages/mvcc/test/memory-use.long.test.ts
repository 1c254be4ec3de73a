/** The estimates of memory against what V8 reports after a collection. The figures of the manual are printed here. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { MemoryStore } from '@understudy/store/testing';
import { expect, test } from 'vitest';
import { type Memory, type Mvcc, RESULT_BYTES } from '../src/index.js';
import { bytes, ok, open, opRange, putOf } from './harness.js';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

function measure(): Memory {
  // Memory outside the heap is given back by the collection after the one that found it unused.
  for (let i = 0; i < 3; i++) collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return { heapBytes: heapUsed, totalBytes: heapUsed + arrayBuffers };
}

/** Twenty bytes, in no order. */
const keyOf = (i: number): string => String((i * 2654435761) % 2 ** 32).padStart(20, 'k');

const ITEMS: [name: string, count: number, add: (mvcc: Mvcc, i: number) => unknown][] = [
  ['a key', 200_000, (mvcc, i) => mvcc.put(putOf(keyOf(i)))],
  ['a key of 1,000 bytes', 50_000, (mvcc, i) => mvcc.put(putOf(keyOf(i).padEnd(1000)))],
  ['a key with a lease', 200_000, (mvcc, i) => mvcc.put(putOf(keyOf(i), '', { lease: 1n }))],
  ['a version, of one key', 300_000, (mvcc) => mvcc.put(putOf('k'))],
  ['a version, 10 for each key', 300_000, (mvcc, i) => mvcc.put(putOf(keyOf(i % 30_000)))],
  ['a version, 66 for each key', 330_000, (mvcc, i) => mvcc.put(putOf(keyOf(i % 5000)))],
  ['a lease', 140_000, (mvcc, i) => mvcc.leaseGrant(2n ** 62n + BigInt(i), 3600)],
  ['a user', 40_000, ({ auth }, i) => auth.addUser(keyOf(i), Buffer.alloc(45, i).toString('base64'), false)],
  [
    'a permission',
    40_000,
    ({ auth }, i) => {
      auth.addRole(`${i % 400}`);
      auth.grantPermission(`${i % 400}`, { permType: 0, key: bytes(keyOf(i)), rangeEnd: bytes('') });
    },
  ],
];

test.each(ITEMS)('%s takes no more memory than estimated, and not far less', async (name, count, add) => {
  const mvcc = await open(new MemoryStore(), null, { options: { cacheBytes: 0 } });
  mvcc.leaseGrant(1n, 60);
  mvcc.lessor.promote(0, 0);
  const before = measure();
  for (let i = 1; i <= count; i++) {
    add(mvcc, i);
    if (i % 1000 !== 0) continue;
    mvcc.lessor.nextExpiryMs(i + 0.5);
    // Nothing is read again, so the records are not kept.
    mvcc.collectFlush();
    mvcc.flushed();
  }
  const after = measure();
  const [heap, total] = [after.heapBytes - before.heapBytes, after.totalBytes - before.totalBytes];
  const estimate = mvcc.memory();
  const each = (bytes: number): string => (bytes / count).toFixed(1);
  console.log(
    `${name}: heap ${each(heap)} (${each(estimate.heapBytes)}), in all ${each(total)} (${each(estimate.totalBytes)})`,
  );
  // Compiled code, and spare memory for records that are not flushed.
  const [spareHeap, spare] = [400_000, 2_000_000];
  expect(heap).toBeLessThan(estimate.heapBytes + spareHeap);
  expect(total).toBeLessThan(estimate.totalBytes + spare);
  expect(total).toBeGreaterThan(estimate.totalBytes / 2.5);
});

test('a response takes no more memory than was counted', async () => {
  const mvcc = await open(new MemoryStore(), null);
  for (let i = 0; i < 2000; i++) mvcc.put(putOf(keyOf(i), 'v'.repeat(100)));
  const request = { compare: [], success: Array.from({ length: 50 }, () => opRange('\0', '\0')), failure: [] };
  let countedBytes = 0;
  const take = (bytes: number): boolean => {
    countedBytes += bytes;
    return true;
  };
  const before = measure();
  const response = ok(mvcc.txn(request, { take }));
  const after = measure();
  expect(response.responses).toHaveLength(50);
  expect(after.heapBytes - before.heapBytes).toBeLessThan(50 * 2000 * RESULT_BYTES);
  expect(after.totalBytes - before.totalBytes).toBeLessThan(countedBytes);
});
