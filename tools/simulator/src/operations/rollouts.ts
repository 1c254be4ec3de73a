/** Operations that make machines differ from the voters. Each machine can still hold the state many times over. */
import type { Machine } from '../machines/machine.js';
import { GIB } from './inventory.js';
import type { Site } from './site.js';

/** Restarts one machine after the other with higher or lower limits. */
export async function changeSettings(site: Site): Promise<void> {
  const { inventory, random } = site;
  inventory.settings = [
    `--quota-backend-bytes=${random.pick([1, 2, 16]) * GIB}`,
    `--max-request-bytes=${random.pick([1, 4]) * 2 ** 20}`,
    `--max-txn-ops=${random.pick([64, 512])}`,
    `--election-timeout=${random.pick([1_000, 2_000])}`,
  ];
  site.tell(inventory.settings.join(' '));
  for (const machine of random.shuffled(inventory.machines)) {
    await site.restart(machine);
    await site.expectService(machine);
    await site.expectTolerance();
  }
}

/** Replaces each machine with one of `factor` times the size. The old one is terminated as soon as the new one serves. */
export async function resizeMachines(site: Site, factor: number): Promise<void> {
  const { inventory, random } = site;
  inventory.heapBytes *= factor;
  for (const old of random.shuffled(inventory.machines)) {
    await site.expectService(inventory.add());
    await site.terminate(old);
    inventory.retire(old);
    await site.expectTolerance();
  }
}

/** A standby is started without the voters' limits, and then a voter is lost for good. */
export async function defaultStandby(site: Site): Promise<void> {
  await site.expectService(site.inventory.add([]));
  const [lost] = (await site.voters()) as [Machine];
  site.tell(`${lost.name} is lost`);
  site.inventory.retire(lost);
}
