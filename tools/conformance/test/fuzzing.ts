/** Runs seeds of the fuzzer in a test: the first difference is the failure, with the operation that shows it. */
import { TARGET } from '@understudy/testbed';
import { expect } from 'vitest';
import { type FuzzOptions, fuzz } from '../src/fuzz/run.js';

export async function expectEqual(seed: number, operations: FuzzOptions['operations']): Promise<void> {
  const { agreed, difference } = await fuzz({ seed, operations, kind: TARGET });
  expect(difference, `seed ${seed}, operation ${agreed}`).toBeNull();
  if (operations !== 'extremes') expect(agreed).toBe(operations);
}
