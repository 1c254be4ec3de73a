/**
 * A run of whole servers that tests what they claim. Each round starts with a healthy fleet, adds hazards, waits until the
 * claims must know of them, and then does what the claims call safe.
 */
import { withFleet } from '../machines/fleet.js';
import { METRICS_PORT } from '../machines/http-client.js';
import type { Machine } from '../machines/machine.js';
import { Random } from '../random.js';
import type { RunResult } from '../run.js';
import { Violation, violationOf } from '../violation.js';
import { addHazard, removeHazards } from './hazards.js';
import { expectHealth, expectZoneSpread } from './health.js';
import { STATE_BYTES } from './inventory.js';
import type { ClaimsPlan, Round, TrialKind } from './plan.js';
import { Site, type Trace } from './site.js';
import { testAddressReuse } from './trials/address-reuse.js';
import { testClone } from './trials/clone.js';
import { testRecovery } from './trials/recovery.js';
import { testRollout } from './trials/rollout.js';
import { testTakeover } from './trials/takeover.js';
import { testHealthy, testTolerance, testZoneLoss } from './trials/tolerance.js';

const TRIALS: Readonly<Record<TrialKind, (site: Site) => Promise<void>>> = {
  tolerance: testTolerance,
  healthy: testHealthy,
  zone: testZoneLoss,
  takeover: testTakeover,
  rollout: testRollout,
  recovery: testRecovery,
  clone: testClone,
  'address-reuse': testAddressReuse,
};

const WRITE_EVERY_MS = 2_000;
const BOOTSTRAP_MS = 30_000;

export async function runClaims({ setup, faults: rounds }: ClaimsPlan, trace: Trace = null): Promise<RunResult> {
  const { deployment, seed, startsAlone } = setup;
  const voters = startsAlone ? 1 : setup.voters;
  const flags = [...setup.flags, `--listen-metrics-urls=http://0.0.0.0:${METRICS_PORT}`];
  const results: RunResult[] = [];
  await withFleet({ seed, voters, flags, numbered: deployment === 'replicas' }, async (fleet) => {
    const site = new Site(fleet, setup, trace);
    results.push(resultOf(site, await play(site, voters, rounds).then(() => null, violationOf)));
  }).catch((error: unknown) => {
    // The fleet reports the failure of a machine again at its end.
    if (results[0]?.violation == null) throw error;
  });
  return results[0] as RunResult;
}

async function play(site: Site, initialVoters: number, rounds: readonly Round[]): Promise<void> {
  traceMembers(site);
  await bootstrap(site, initialVoters);
  writeInBackground(site, Random.of(site.setup.seed, 'traffic'));
  await expectHealth(site);
  for (const { at, hazards, seed, trial } of rounds) {
    site.tell(`round ${at}: ${trial}`);
    site.random = Random.of(seed, 'round');
    for (const hazard of hazards) addHazard(site, hazard);
    await TRIALS[trial](site);
    checkVoters(site);
    removeHazards(site);
    await expectHealth(site);
  }
  await expectZoneSpread(site);
}

async function bootstrap(site: Site, initialVoters: number): Promise<void> {
  const { fleet, inventory, writes } = site;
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

function writeInBackground(site: Site, random: Random): void {
  const { running } = site.inventory;
  if (running.length > 0) void site.writes.put(random.pick(running));
  site.fleet.clock.after(WRITE_EVERY_MS, () => writeInBackground(site, random));
}

function checkVoters({ inventory }: Site): void {
  for (const [{ name, peer }, defect] of inventory.defects) {
    if (peer?.member.isLearner === false) throw new Violation('honest-verdict', `${name} got a vote, with ${defect}`);
  }
}

function traceMembers(site: Site): void {
  const { fleet } = site;
  site.tell(JSON.stringify(site.setup));
  fleet.on('ends', ({ name }, why) => site.tell(`${name} exits: ${why}`));
  fleet.on('peer', ({ node, member }) => {
    node.on('leader-change', () => node.isLeader && site.tell(`${member.config.name} leads`));
  });
  fleet.on('configuration', (machine) => {
    if (machine === fleet.leader) site.tell(`voters: ${fleet.voters}; learners: ${fleet.learners}`);
  });
}

function resultOf({ counted, faults, fleet, setup, writes }: Site, broken: Violation | null): RunResult {
  const { now, events } = fleet.clock;
  const operations = writes.acknowledged.size;
  return {
    seed: setup.seed,
    violation: broken && { invariant: broken.invariant, message: broken.message },
    hash: (events * 31 + operations) >>> 0,
    simulatedMs: now,
    events,
    operations,
    asked: counted.get('claims') ?? 0,
    faults,
    counted,
  };
}
