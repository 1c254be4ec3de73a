/** The first round of the runs whose whole seeds take too long for `npm test`. */
import { expect, test } from 'vitest';
import { backupPlanOf } from '../src/backups/plan.js';
import { claimsPlanOf } from '../src/claims/plan.js';
import { operationsPlanOf } from '../src/operations/plan.js';
import { campaignRuns } from './campaign-runs.js';

test.for([
  ['backups', backupPlanOf(1)],
  ['claims', claimsPlanOf(1)],
  // It begins with a removal just after a death.
  ['claims', claimsPlanOf(35)],
  ['operations', operationsPlanOf(5)],
] as const)('a round of %s breaks no invariant', { timeout: 600_000 }, async ([kind, { setup, faults }]) => {
  const cases = [{ plan: { setup, faults: faults.slice(0, 1) } }];
  const { violations, tally } = await campaignRuns(kind, { maxSeeds: 0, cases });
  expect(violations).toEqual([]);
  expect(tally.asked).toBeGreaterThan(0);
});
