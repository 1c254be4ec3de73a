/** Lives of fleets: stored cases, then seeds, none of which may break a promise. */
import { expect, test } from 'vitest';
import { LIFE_FAULTS } from '../src/lives/fault.js';
import type { LifePlan } from '../src/lives/life.js';
import { buildLives } from '../src/mutants/build.js';
import { campaign } from '../src/runs/campaign.js';
import { caseFolder, loadCases } from '../src/runs/cases.js';

/** Small fleets that have every kind of fault between them. */
const LIVES = [18, 25, 27, 32, 41, 160, 181, 229, 301, 344, 362, 422, 538, 613, 663, 683, 768, 829, 836, 889, 931, 937];
/** The long tier has the other kinds too. */
const DISASTERS = {
  'majority-wiped': 6,
  'all-wiped': 30,
  recovered: 66,
  'wiped-in-turn': 111,
  'restored-from-different-files': 209,
};
/** Far below what these lives reach: a fault or a client that has stopped working must not go unnoticed. */
const LEAST = {
  'answered: read': 500,
  'answered: swap': 100,
  'batches watched': 1_000,
  'commands carried out': 15,
  'disks wiped': 2,
  'high-water records lost too': 1,
  'leaders lost as a voter left': 1,
  'leases renewed': 10,
  'logs damaged': 3,
  'machines upgraded': 3,
  'members recovered': 1,
  'old fleets': 4,
  'revisions compacted': 500,
  'snapshots installed': 5,
  'states damaged': 2,
  'statuses judged': 3,
  'traps sprung: elected': 5,
};

test('stored lives and a fixed number of others keep every promise', { timeout: 900_000 }, async () => {
  const seeds = [...LIVES, ...Object.values(DISASTERS)];
  const options = {
    nextSeed: () => seeds.shift() ?? null,
    maxFailures: 3,
    cases: loadCases<LifePlan>(caseFolder('lives')),
  };
  const { failures, tally } = await campaign(options, await buildLives());
  const broken = failures.map(({ plan, result }) => `seed ${plan.setup.seed}: ${result.violation?.message}`);
  expect(broken).toEqual([]);
  expect(tally.operations).toBeGreaterThan(3_500);
  for (const kind of LIFE_FAULTS) expect(tally.faults.get(kind), kind).toBeGreaterThan(2);
  for (const name of Object.keys(DISASTERS)) expect(tally.faults.get(`disaster: ${name}`), name).toBe(1);
  for (const [what, least] of Object.entries(LEAST))
    expect(tally.counted.get(what), what).toBeGreaterThanOrEqual(least);
});
