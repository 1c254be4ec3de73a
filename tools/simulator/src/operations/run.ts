/**
 * A run of whole servers in which no guard may do harm. Each round is one ordinary operation with one ordinary fault,
 * while a client writes and reads. Afterwards the failure tolerance is back, and every machine serves every write.
 */
import { quorumSize } from '@understudy/membership';
import { withFleet } from '../machines/fleet.js';
import { Random } from '../random.js';
import type { RunResult } from '../run.js';
import { Violation, violationOf } from '../violation.js';
import { addressReused, coldStart } from './cold-starts.js';
import { injectFault } from './fault.js';
import { move, oldHostBoots, renumber } from './moves.js';
import type { Operation, OperationsPlan, Round } from './plan.js';
import { changeSettings, defaultStandby, resizeMachines } from './rollouts.js';
import { Site, type Trace } from './site.js';
import { testCopy } from './test-copy.js';

const PLAYS: Readonly<Record<Operation, (site: Site) => Promise<void>>> = {
  move,
  'old-host-boots': oldHostBoots,
  'test-copy': testCopy,
  renumber,
  'change-settings': changeSettings,
  'cold-start': coldStart,
  'smaller-machines': (site) => resizeMachines(site, 0.5),
  'larger-machines': (site) => resizeMachines(site, 2),
  'default-standby': defaultStandby,
  'address-reused': addressReused,
};

const REQUEST_EVERY_MS = 1_500;

export async function runOperations(
  { setup, faults: rounds }: OperationsPlan,
  trace: Trace = null,
): Promise<RunResult> {
  const results: RunResult[] = [];
  await withFleet({ seed: setup.seed, voters: setup.voters }, async (fleet) => {
    const site = new Site(fleet, setup, trace);
    results.push(resultOf(site, await play(site, rounds).then(() => null, violationOf)));
  }).catch((error: unknown) => {
    // The fleet reports its failure again at its end.
    if (results[0]?.violation == null) throw error;
  });
  return results[0] as RunResult;
}

async function play(site: Site, rounds: readonly Round[]): Promise<void> {
  traceMembers(site);
  await bootstrap(site);
  sendRequests(site, Random.of(site.setup.seed, 'traffic'));
  for (const round of rounds) {
    await playRound(site, round).catch((error: Error) => {
      const { invariant, message } = violationOf(error);
      throw new Violation(invariant, `${round.operation} with ${round.fault}: ${message}`);
    });
  }
  await testTolerance(site);
}

async function bootstrap(site: Site): Promise<void> {
  const { inventory, setup } = site;
  for (const machine of inventory.machines) inventory.configure(machine);
  await site.startAll();
  await site.expectService(site.random.pick(inventory.machines));
  while (inventory.machines.length < setup.voters + setup.standbys) inventory.add();
  await expectHealth(site);
}

async function playRound(site: Site, { at, fault, operation, seed }: Round): Promise<void> {
  site.tell(`round ${at}: ${operation}`);
  site.random = Random.of(seed, 'round');
  const faultEnded = injectFault(site, fault);
  await PLAYS[operation](site);
  await site.fleet.done(faultEnded);
  await expectHealth(site);
  site.count('operations');
  site.count(`operations: ${operation}`);
  if (operation === 'renumber') site.count(`renumbered: ${site.setup.bootstrap}`);
}

async function expectHealth(site: Site): Promise<void> {
  await site.expectTolerance();
  for (const machine of site.inventory.machines) await site.expectService(machine);
}

/** The rounds take the tolerance from the status. Here that many voters really fail. */
async function testTolerance(site: Site): Promise<void> {
  const { inventory, random, setup } = site;
  for (const voter of (await site.voters()).slice(0, setup.voters - quorumSize(setup.voters))) inventory.retire(voter);
  await site.expectService(random.pick(inventory.machines));
}

function sendRequests(site: Site, random: Random): void {
  const machine = random.pick(site.inventory.machines);
  void (random.chance(0.5) ? site.writes.put(machine) : site.writes.verifyAt(machine));
  site.fleet.clock.after(REQUEST_EVERY_MS, () => sendRequests(site, random));
}

function traceMembers(site: Site): void {
  const { fleet } = site;
  site.tell(JSON.stringify(site.setup));
  fleet.on('ends', ({ name }, why) => site.tell(`${name} exits: ${why}`));
  fleet.on('configuration', (machine) => {
    if (machine === fleet.leader)
      site.tell(`${machine.name} leads; voters: ${fleet.voters}; learners: ${fleet.learners}`);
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
    asked: counted.get('operations') ?? 0,
    faults,
    counted,
  };
}
