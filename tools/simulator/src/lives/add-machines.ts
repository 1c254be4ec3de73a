/** Gives a fleet the machines of a life: their drives, their clocks and their releases. None is started. */
import type { Fleet } from '../machines/fleet.js';
import { Random } from '../random.js';
import { drawClocks } from './age.js';
import type { LifeSetup } from './setup.js';

const LEAST_DISK_MS = 0.3;
const STORE_SLOWNESS = [1, 1, 10];

export function addMachines(fleet: Fleet, { diskMs, epochMs, former, seed, spares, voters }: LifeSetup): void {
  const clocks = Random.of(seed, 'clocks');
  for (const [slot, machine] of fleet.add(voters + spares).entries()) {
    machine.drive.stepMs = fleet.random.between(LEAST_DISK_MS, diskMs);
    machine.drive.storeSlowness = fleet.random.pick(STORE_SLOWNESS);
    Object.assign(machine, drawClocks(clocks, epochMs));
    if (former.slots.includes(slot)) machine.config = { ...machine.config, maxClusterVersion: former.version };
  }
}
