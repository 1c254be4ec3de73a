/**
 * A run of whole servers in which no guard may do harm. Each round is one ordinary operation with one ordinary fault,
 * while a client writes and reads. Afterwards the failure tolerance is back, and every machine serves every write.
 */

import { quorumSize } from '@understudy/membership';
import { Random } from '../random.js';
import { eachRound, simulatorOf, traceServers } from '../runs/steps.js';
import { addressReused, coldStart } from './cold-starts.js';
import { injectFault } from './fault.js';
import { move, oldHostBoots, renumber } from './moves.js';
import { type Operation, operationsPlanOf, type Round } from './plan.js';
import { changeSettings, defaultStandby, resizeMachines } from './rollouts.js';
import { Site } from './site.js';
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

export const simulator = simulatorOf(operationsPlanOf, Site, [
  traceServers,
  bootstrap,
  expectHealth,
  sendRequests,
  eachRound(operate, expectHealth),
  testTolerance,
]);

async function bootstrap(site: Site): Promise<void> {
  const { inventory, setup } = site;
  for (const machine of inventory.machines) inventory.configure(machine);
  await site.startAll();
  await site.expectService(site.random.pick(inventory.machines));
  while (inventory.machines.length < setup.voters + setup.standbys) inventory.add();
}

async function operate(site: Site, { fault, operation }: Round): Promise<void> {
  const faultEnded = injectFault(site, fault);
  await PLAYS[operation](site);
  await site.fleet.done(faultEnded);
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

function sendRequests(site: Site, random = Random.of(site.setup.seed, 'traffic')): void {
  const machine = random.pick(site.inventory.machines);
  void (random.chance(0.5) ? site.writes.put(machine) : site.writes.verifyAt(machine));
  site.fleet.clock.after(REQUEST_EVERY_MS, () => sendRequests(site, random));
}
