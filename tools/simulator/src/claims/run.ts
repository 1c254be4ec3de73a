/**
 * A run of whole servers that tests what they claim. Each round starts with a healthy fleet, adds hazards, waits until the
 * claims must know of them, and then does what the claims call safe.
 */

import type { Machine } from '../machines/machine.js';
import { Random } from '../random.js';
import { eachRound, simulatorOf, traceServers } from '../runs/steps.js';
import { Violation } from '../violation.js';
import { addHazard, removeHazards } from './hazards.js';
import { expectHealth, expectZoneSpread } from './health.js';
import { STATE_BYTES } from './inventory.js';
import { claimsPlanOf, type Round, type TrialKind } from './plan.js';
import { Site } from './site.js';
import { testAddressReuse } from './trials/address-reuse.js';
import { testClone } from './trials/clone.js';
import { testRecovery } from './trials/recovery.js';
import { testRemoval } from './trials/removal.js';
import { testRollout } from './trials/rollout.js';
import { testTakeover } from './trials/takeover.js';
import { testHealthy, testTolerance, testZoneLoss } from './trials/tolerance.js';

const TRIALS: Readonly<Record<TrialKind, (site: Site) => Promise<void>>> = {
  tolerance: testTolerance,
  healthy: testHealthy,
  zone: testZoneLoss,
  takeover: testTakeover,
  removal: testRemoval,
  rollout: testRollout,
  recovery: testRecovery,
  clone: testClone,
  'address-reuse': testAddressReuse,
};

const WRITE_EVERY_MS = 2_000;
const BOOTSTRAP_MS = 30_000;

export const simulator = simulatorOf(claimsPlanOf, Site, [
  traceServers,
  bootstrap,
  writeInBackground,
  expectHealth,
  eachRound(playTrial, checkVoters, removeHazards, expectHealth),
  expectZoneSpread,
]);

function playTrial(site: Site, { hazards, trial }: Round): Promise<void> {
  for (const hazard of hazards) addHazard(site, hazard);
  return TRIALS[trial](site);
}

async function bootstrap(site: Site): Promise<void> {
  const { fleet, inventory, setup, writes } = site;
  const initialVoters = setup.startsAlone ? 1 : setup.voters;
  const [first] = inventory.machines as [Machine];
  fleet.replicas = inventory.machines.length;
  for (const machine of inventory.machines.slice(0, initialVoters)) machine.start();
  await site.expect('liveness', BOOTSTRAP_MS, async () =>
    (await fleet.done(writes.put(first, STATE_BYTES))) ? null : 'there is no cluster',
  );
  for (const machine of inventory.machines.slice(initialVoters)) inventory.start(machine);
  // An only voter has learners at some of these moments.
  await fleet.run(site.random.pick([0, 300, 1_500]));
  inventory.takeImage(first);
}

function writeInBackground(site: Site, random = Random.of(site.setup.seed, 'traffic')): void {
  const { running } = site.inventory;
  if (running.length > 0) void site.writes.put(random.pick(running));
  site.fleet.clock.after(WRITE_EVERY_MS, () => writeInBackground(site, random));
}

function checkVoters({ inventory }: Site): void {
  for (const [{ name, peer }, defect] of inventory.defects) {
    if (peer?.member.isLearner === false) throw new Violation('honest-verdict', `${name} got a vote, with ${defect}`);
  }
}
