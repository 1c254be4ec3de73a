/** Lives of numbered replicas that are scaled, and whose members leave. */
import { sized } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { scaledLifeOf } from '../src/lives/scaled-life.js';
import { buildLives } from '../src/mutants/build.js';
import { campaign, seedsFrom } from '../src/runs/campaign.js';

const FROM = Number(process.env['SIM_SEED'] ?? 1);
const LIVES = sized({ smallest: 3, full: 12 });

test('scaled fleets keep every promise, and their votes end at the lowest ordinals', {
  timeout: 3_600_000,
}, async () => {
  const options = { nextSeed: seedsFrom(FROM, LIVES), maxFailures: 3, cases: [] };
  const { failures, tally } = await campaign(options, { ...(await buildLives()), planOf: scaledLifeOf });
  expect(failures.map(({ plan, result }) => `seed ${plan.setup.seed}: ${result.violation?.message}`)).toEqual([]);
  expect(tally.faults.get('scale')).toBeGreaterThan(sized({ smallest: 1, full: 3 }) * LIVES);
  expect(tally.counted.get('members that left')).toBeGreaterThan(sized({ smallest: 0, full: LIVES }));
});
