import { expect, test } from 'vitest';
import { COPY_KINDS, SLOWDOWN_KINDS, slownessPlanOf } from '../src/slowness/plan.js';
import { simulator } from '../src/slowness/run.js';

const KINDS = [...SLOWDOWN_KINDS, ...COPY_KINDS];

test.for(KINDS)('%s breaks no invariant', { timeout: 120_000 }, async (kind) => {
  const seed = KINDS.indexOf(kind) + 1;
  const { violation } = await simulator.run({ setup: slownessPlanOf(seed).setup, faults: [{ at: 0, seed, kind }] });
  expect(violation).toBeNull();
});
