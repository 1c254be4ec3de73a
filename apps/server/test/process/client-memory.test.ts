import { expect, it } from 'vitest';
import { clientMemoryBytes } from '../../src/process/client-memory.js';
import { memoryLimitOf } from '../../src/process/memory-limit.js';

const MIB = 1024 * 1024;

it.each([
  ['a quarter of what the server leaves of a container', 512, 256, 1.5, 88],
  ['no more than the heap allows', 8192, 128, 1.5, 52],
  ['enough for a few of the longest requests', 512, 256, 10, 160],
  ['something in the smallest container', 128, 64, 0.1, 24],
])('the memory budget for clients is %s', (_, containerMib, heapMib, requestMib, budgetMib) => {
  const options = `--max-old-space-size=${heapMib}`;
  const limit = memoryLimitOf({ totalBytes: containerMib * MIB, heapBytes: 2 * heapMib * MIB, options });
  expect(clientMemoryBytes(limit, requestMib * MIB)).toBe(budgetMib * MIB);
});
