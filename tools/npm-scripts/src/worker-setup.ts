// Settings that make tests cheaper. Each process that runs tests loads this module once.
import { setFlagsFromString } from 'node:v8';
import { expect } from 'vitest';

// Quick tests end before optimized code has paid for its compilation, and inlining is the largest part of that.
if (process.env['UNDERSTUDY_TIER'] === 'quick') setFlagsFromString('--no-turbo-inlining');

// Vitest takes microseconds for each byte. It still decides all other cases.
expect.addEqualityTesters([(a, b) => (areEqualBytes(a, b) ? true : undefined)]);

function areEqualBytes(a: unknown, b: unknown): boolean {
  if (!(a instanceof Uint8Array && b instanceof Uint8Array)) return false;
  return a.constructor === b.constructor && Buffer.compare(a, b) === 0;
}
