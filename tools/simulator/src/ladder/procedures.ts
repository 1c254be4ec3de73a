/** The procedures of docs/members.md and docs/reference/ladder.md. Their steps may be repeated, interrupted or abandoned. */
import type { Machine } from '../machines/machine.js';
import type { Guide } from './guide.js';

/** Each begins and ends with at least three working voters. */
export const PROCEDURES: readonly ((guide: Guide) => Promise<void>)[] = [
  resize,
  moveByPromotion,
  moveByPromotion,
  moveByAdding,
  moveByAdding,
  retireVoter,
  replaceByNewMachine,
  replaceBySpare,
  replaceLostMachine,
  replaceDisk,
  drainDuringPause,
  retireStandby,
];

export async function resize(guide: Guide): Promise<void> {
  const size = guide.random.pick([3, 3, 3, 5]);
  // The operator may forget the machines.
  while (guide.inService.size < size && guide.random.chance(0.8)) await startStandby(guide);
  await guide.ctl('policy', 'set', `activeSize=${size}`);
  if (guide.random.chance(0.3)) await guide.ctl('policy', 'set', `activeSize=${size}`);
  guide.expected.set(size);
  await guide.verify();
}

async function moveByPromotion(guide: Guide): Promise<void> {
  const { random, site, expected, inService } = guide;
  const added = newMachines(guide);
  for (const machine of added) {
    await guide.ctl('member', 'add', machine.name, '--learner');
    machine.start();
  }
  await guide.verify();
  const isScript = random.chance(0.5);
  if (isScript) site.slowDown();
  for (const machine of added) {
    await guide[isScript ? 'script' : 'ctl']('member', 'promote', machine.name);
    expected.gains('promote', inService.size);
    inService.add(machine);
    await guide.checked.run(random.below(200));
  }
  await guide.verify();
  await retireAsMany(guide, added);
}

async function moveByAdding(guide: Guide): Promise<void> {
  const added = newMachines(guide);
  for (const { name } of added) await guide.ctl('member', 'add', name);
  guide.start(added);
  for (const machine of added) {
    guide.expected.gains('add', guide.inService.size);
    guide.inService.add(machine);
  }
  await guide.verify();
  await retireAsMany(guide, added);
}

function newMachines({ random, site, voters }: Guide): Machine[] {
  return Array.from({ length: voters.length > 5 ? 0 : random.pick([1, 2, 2]) }, () => site.newMachine());
}

async function retireAsMany(guide: Guide, added: readonly Machine[]): Promise<void> {
  for (let left = added.length; left > 0 && guide.random.chance(0.7); left--)
    await retire(guide, guide.random.pick(guide.voters.filter((voter) => !added.includes(voter))));
}

async function retireVoter(guide: Guide): Promise<void> {
  if (guide.inService.size === 3) await startStandby(guide);
  await retire(guide, guide.random.pick(guide.voters));
}

async function retire(guide: Guide, voter: Machine): Promise<void> {
  const { random, checked } = guide;
  const how = random.pick(['drain', 'remove'] as const);
  const args = how === 'drain' ? ['drain', voter.name] : ['member', 'remove', voter.name];
  const { memberId } = voter;
  const stays = (): boolean => checked.fleet.view.members.some(({ id, draining }) => id === memberId && !draining);
  if (random.chance(0.35)) {
    await guide.interrupted(...args);
    if (stays() && random.chance(0.5)) return guide.verify();
  }
  if (stays()) await guide.ctl(...args);
  guide.expected.loses(how);
  await takeOut(guide, voter);
}

/** The machine may be left running. */
async function takeOut(guide: Guide, machine: Machine): Promise<void> {
  guide.inService.delete(machine);
  await guide.verify();
  if (guide.random.chance(0.5)) machine.kill();
  await guide.checked.run(3_000);
}

async function replaceByNewMachine(guide: Guide): Promise<void> {
  const { random, site } = guide;
  const [old, successor] = [random.pick(guide.voters), site.newMachine()];
  await guide.ctl('member', 'replace', old.name, successor.name);
  if (random.chance(0.2)) {
    await guide.ctl('member', 'remove', successor.name);
    return guide.verify();
  }
  if (random.chance(0.5)) {
    guide.stop(old);
    await guide.checked.run(random.pick([0, 20_000]));
  }
  successor.start();
  guide.inService.add(successor);
  await takeOut(guide, old);
}

async function replaceBySpare(guide: Guide): Promise<void> {
  const standby = await startSpare(guide);
  const old = guide.random.pick(guide.voters);
  const isNamed = guide.expected.hasExtra || guide.random.chance(0.5);
  // A vote may have moved to its zone.
  if (isNamed && standby.memberId !== 0) return;
  await guide.ctl('member', 'replace', old.name, ...(isNamed ? [standby.name] : []));
  await takeOut(guide, old);
}

async function replaceLostMachine(guide: Guide): Promise<void> {
  await startSpare(guide);
  const lost = guide.random.pick(guide.voters);
  guide.stop(lost);
  await guide.checked.run(10_000);
  await guide.verify();
  if (!guide.checked.fleet.learners.includes(lost.name)) return;
  await guide.ctl('member', 'remove', lost.name);
  // An extra vote has gone to the replacement.
  if (!guide.expected.hasExtra) guide.expected.loses('remove-failed');
  await guide.verify();
}

async function replaceDisk(guide: Guide): Promise<void> {
  // Whether an extra vote is kept depends on whether a failover comes first.
  if (guide.expected.hasExtra) return;
  const machine = guide.random.pick(guide.voters);
  guide.note(`${machine.name} gets a new disk`);
  guide.site.wipe(machine);
  guide.expected.losesDisk();
  await guide.checked.run(10_000);
  await guide.verify();
}

async function drainDuringPause(guide: Guide): Promise<void> {
  if (guide.inService.size === 3) await startStandby(guide);
  const voter = guide.random.pick(guide.voters);
  await guide.ctl('pause');
  await guide.ctl('drain', voter.name);
  if (guide.random.chance(0.5)) await guide.ctl('drain', voter.name);
  const isCancelled = guide.random.chance(0.5);
  if (isCancelled) await guide.ctl('drain', voter.name, '--cancel');
  else guide.expected.loses('drain');
  await guide.checked.operator.setPolicy('paused=false');
  await (isCancelled ? guide.verify() : takeOut(guide, voter));
}

async function retireStandby(guide: Guide): Promise<void> {
  for (const spare of guide.spares.filter(({ memberId }) => memberId === 0).slice(0, 2)) guide.stop(spare);
  await guide.verify();
}

/** Starts standbys until no place is free and one machine is left over. */
async function startSpare(guide: Guide): Promise<Machine> {
  for (;;) {
    const machine = await startStandby(guide);
    if (guide.spares.length > 0) return machine;
  }
}

async function startStandby(guide: Guide): Promise<Machine> {
  const machine = guide.site.newMachine();
  guide.note(`standby ${machine.name} starts`);
  machine.start();
  guide.inService.add(machine);
  guide.expected.standbyRegisters();
  await guide.verify();
  return machine;
}
