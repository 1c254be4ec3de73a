/** Every planted bug is found by the seeds and invariants of an ordinary run: on whole servers, and most in clusters too. */
import { sized } from '@understudy/testbed';
import { beforeAll, expect, test } from 'vitest';
import { huntEach, type Kill, rowOf } from '../src/mutants/hunt.js';
import { lastSeed } from '../src/mutants/last-seeds.js';
import { inLives } from '../src/mutants/mutant.js';
import { MUTANTS } from '../src/mutants/mutants.js';

const MAX_SEEDS = 2_000;
const THREADS = 2;
const TIMEOUT = 3_600_000;

const inClusters = MUTANTS.filter(({ runs = 'clusters' }) => runs === 'clusters');
const mutants = sized({ smallest: MUTANTS, full: [...inClusters, ...MUTANTS.map(inLives)] });
const rows = mutants.map(({ name, runs = 'clusters' }, at) => [name, runs, at] as const);
let hunts: Promise<Kill>[];

beforeAll(() => {
  hunts = huntEach(mutants, { maxSeeds: MAX_SEEDS, threads: THREADS });
});

test.each(rows)('the mutant %s is found in %s', { timeout: TIMEOUT }, async (_name, runs, at) => {
  const kill = await (hunts[at] as Promise<Kill>);
  // A search from seed 1 on takes minutes; the recorded seed takes seconds.
  if (kill.found?.seed !== lastSeed(kill.mutant)) console.info(`outdated seed of ${runs}: ${rowOf(kill, MAX_SEEDS)}`);
  expect(kill.found?.seed).toBeTypeOf('number');
});
