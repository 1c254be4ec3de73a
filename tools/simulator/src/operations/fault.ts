/** The one ordinary fault of a round. It hits one running machine of the deployment, and ends by itself. */
import { Injector } from '../lives/injector.js';
import type { FaultKind } from './plan.js';
import type { Site } from './site.js';

/** Some operations take a second, and others half a minute. */
const MAX_DELAYS_MS = [500, 3_000, 10_000];
/** The longest causes a failover. */
const DURATIONS_MS = [300, 2_000, 7_000];
const RETRY_MS = 200;

/** Resolves when the fault is over. */
export async function injectFault(site: Site, kind: FaultKind): Promise<void> {
  const { fleet, inventory, random } = site;
  const ms = random.pick(DURATIONS_MS);
  await fleet.pause(random.below(random.pick(MAX_DELAYS_MS)));
  while (!inventory.machines.some(({ running }) => running)) await fleet.pause(RETRY_MS);
  const machine = random.pick(inventory.machines.filter(({ running }) => running));
  site.injected(kind, `${machine.name}, for ${ms} ms`);
  if (kind === 'crash' || kind === 'power-cut') machine.crash(ms, { power: kind === 'crash' });
  else {
    const mishap = { at: 0, target: fleet.machines.indexOf(machine), ways: 'both', ms } as const;
    new Injector(fleet).inject({ ...mishap, kind });
  }
  await fleet.pause(ms);
}
