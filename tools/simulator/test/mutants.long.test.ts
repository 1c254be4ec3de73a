/** Every planted bug is found by the seeds and invariants of an ordinary run: on whole servers, and most in clusters too. */
import { beforeAll, expect, test } from 'vitest';
import { huntEach, type Kill } from '../src/mutants/hunt.js';
import { inLives } from '../src/mutants/mutant.js';
import { MUTANTS } from '../src/mutants/mutants.js';

const MAX_SEEDS = 2_000;
const THREADS = 2;
const TIMEOUT = 1_800_000;

interface Awaited {
  readonly kill: Promise<Kill>;
  readonly found: (kill: Kill) => void;
  readonly failed: (error: unknown) => void;
}

const mutants = [...MUTANTS.filter(({ runs }) => runs !== 'lives'), ...MUTANTS.map(inLives)];
const hunts = new Map(mutants.map((mutant) => [mutant, awaited()]));
const rows = [...hunts].map(([{ name, runs = 'clusters' }, { kill }]) => [name, runs, kill] as const);

function awaited(): Awaited {
  let found: Awaited['found'] = () => {};
  let failed: Awaited['failed'] = () => {};
  const kill = new Promise<Kill>((resolve, reject) => {
    found = resolve;
    failed = reject;
  });
  kill.catch(() => {});
  return { kill, found, failed };
}

beforeAll(() => {
  huntEach(mutants, { maxSeeds: MAX_SEEDS, threads: THREADS }, (kill) => hunts.get(kill.mutant)?.found(kill)).catch(
    (error) => {
      for (const { failed } of hunts.values()) failed(error);
    },
  );
});

test.each(rows)('the mutant %s is found in %s', { timeout: TIMEOUT }, async (_name, _runs, kill) => {
  expect((await kill).found).not.toBeNull();
});
