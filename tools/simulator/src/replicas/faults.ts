/** The faults of machines, disks and links in runs of replicas. */
import type { ReplicaMachine } from './fleet.js';
import type { FaultKind } from './plan.js';
import type { ReplicaSite } from './replica-site.js';

const MAX_FAULT_DELAYS_MS = [300, 2_000, 6_000];
/** The second causes an election, and the third a failover. */
const FAULT_DURATIONS_MS = [300, 3_000, 7_000];

/** Resolves when the fault is over. */
export async function injectFault(site: ReplicaSite, kind: FaultKind): Promise<void> {
  const { fleet, mishaps, random } = site;
  await fleet.pause(random.below(random.pick(MAX_FAULT_DELAYS_MS)));
  const machine = leaderOrAny(site, fleet.machines);
  const target = fleet.machines.indexOf(machine);
  const ms = random.pick(FAULT_DURATIONS_MS);
  const mishap = { at: 0, target, ms, ways: random.pick(['in', 'out', 'both'] as const) };
  site.injected(kind, `${machine.name}, for ${ms} ms`);
  if (kind === 'crash' || kind === 'power-cut') machine.crash(ms, { power: kind === 'crash' });
  else if (kind === 'partition')
    mishaps.silence({ ...mishap, kind: 'silence', side: [target, random.below(fleet.machines.length)] });
  else if (kind === 'lag') mishaps.hit(machine, { ...mishap, kind, byMs: random.below(2_000), share: 0.7 });
  else if (kind === 'write-error') mishaps.hit(machine, { ...mishap, kind, file: 'log' });
  else mishaps.hit(machine, { ...mishap, kind });
  await fleet.pause(ms);
}

export function leaderOrAny({ fleet, random }: ReplicaSite, machines: readonly ReplicaMachine[]): ReplicaMachine {
  return (random.chance(0.5) && fleet.leader) || random.pick(machines);
}
