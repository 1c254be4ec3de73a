/** Faults that cost little or nothing at first, and make a careless claim false. */
import type { Machine } from '../machines/machine.js';
import type { Hazard, LinkFault } from './plan.js';
import type { Site } from './site.js';

/** Does nothing if the fleet has no machine for the hazard. */
export function addHazard(site: Site, hazard: Hazard): void {
  const { inventory, random } = site;
  const machines = random.shuffled(inventory.running);
  if (hazard === 'cut-link' || hazard === 'one-way-link' || hazard === 'firewall') {
    const member = machines.find(({ peer }) => peer !== null);
    const [from, to] = random.shuffled([member, machines.find((other) => other !== member)]);
    if (from !== undefined && to !== undefined) breakLink(site, hazard, from, to);
    return;
  }
  const machine = machines.find((candidate) => canHave(candidate, hazard));
  if (machine === undefined) return;
  if (hazard === 'machine-down') machine.kill({ power: random.chance(0.5) });
  else if (hazard === 'disk-fills') inventory.fillDisk(machine);
  else inventory.refit(machine, hazard);
  site.isCalm = false;
  site.injected(hazard, machine.name);
}

/** Fixes the network and all defects, and starts the machines that are down. */
export function removeHazards(site: Site): void {
  const { fleet, inventory } = site;
  fleet.net.heal();
  for (const machine of inventory.machines) {
    if (inventory.defects.has(machine)) inventory.refit(machine, null);
    else if (!machine.running) inventory.start(machine);
  }
  site.isCalm = true;
}

/** The machine reaches no other one. Clients still reach it. */
export function isolate(site: Site, machine: Machine): void {
  site.fleet.cutOff([machine], site.inventory.machines);
  site.injected('isolate', machine.name);
}

/** Defects are for machines that might get a vote. A member has been admitted already, whatever its secret is. */
function canHave({ peer, standby }: Machine, hazard: Hazard): boolean {
  return (
    hazard === 'machine-down' || standby !== null || (peer?.member.isLearner === true && hazard !== 'other-secret')
  );
}

function breakLink(site: Site, fault: LinkFault, from: Machine, to: Machine): void {
  const { net } = site.fleet;
  if (fault === 'firewall') {
    net.blockDials(from.name, to.name);
    // Otherwise the connections that are open hide the fault.
    if (site.random.chance(0.5)) net.reset(from.name);
  } else net.silence(from.name, to.name);
  if (fault === 'cut-link') net.silence(to.name, from.name);
  site.isCalm = false;
  site.injected(fault, `${from.name} to ${to.name}`);
}
