/** The ordinary work of the simulator: stored cases, then a few seeds, none of which may break an invariant. */
import { expect, test } from 'vitest';
import { buildSimulator } from '../src/mutants/build.js';
import { campaign, seedsFrom } from '../src/runs/campaign.js';
import { loadCases } from '../src/runs/cases.js';

const SEEDS = 40;
const QUICK_SEEDS = 4;

async function expectNoViolation(first: number, count: number, cases: ReturnType<typeof loadCases>): Promise<void> {
  const options = { nextSeed: seedsFrom(first, count), maxFailures: 3, cases };
  const { failures, tally } = await campaign(options, await buildSimulator());
  const broken = failures.map(({ plan, result }) => `seed ${plan.setup.seed}: ${result.violation?.message}`);
  expect(broken).toEqual([]);
  expect(tally.seeds).toBe(count + cases.length);
}

test('the first seeds keep every invariant', () => expectNoViolation(1, QUICK_SEEDS, []));

test('every stored case and further seeds keep every invariant', { tags: ['slow'], timeout: 900_000 }, () =>
  expectNoViolation(1 + QUICK_SEEDS, SEEDS - QUICK_SEEDS, loadCases()),
);
