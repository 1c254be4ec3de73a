import { expect, it, vi } from 'vitest';
import { garbageCheck } from '../../src/process/garbage-limit.js';

const MIB = 1024 * 1024;

/** Returns the number of collections while a process with so much other memory makes 100 MiB of garbage. */
function collections(limitMib: number, otherMib: number): number {
  let garbageMib = 0;
  const collect = vi.fn(() => (garbageMib = 0));
  const heldBytes = (): number => garbageMib * MIB;
  const check = garbageCheck(
    { heldBytes, anonymousBytes: () => otherMib * MIB + heldBytes(), collect },
    limitMib * MIB,
  );
  for (let step = 0; step <= 100; step++, garbageMib++) check();
  return collect.mock.calls.length;
}

it('a process far from its limit leaves collections to V8', () => {
  expect([collections(512, 200), collections(2048, 1500)]).toEqual([0, 0]);
});

it('a process near its limit collects after each growth by a small share of it, and no more often', () => {
  expect([collections(512, 400), collections(2048, 1800)]).toEqual([6, 1]);
});
