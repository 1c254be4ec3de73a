/**
 * What ends a cluster, or makes two of one, and what its operator does then. Each begins with a cluster that has data,
 * and ends with one cluster that has all machines. `one-store` holds all the time.
 */
import type { Machine } from '../machines/machine.js';
import type { Backup, Scene } from './scene.js';

/** Long enough for machines to find each other, to found, to elect and to serve. */
const SETTLE_MS = [5_000, 9_000] as const;

/** The others are there, or come back later. A survivor keeps its data, whatever the wiped machines did meanwhile. */
async function majorityWiped(scene: Scene): Promise<void> {
  const [wiped, survivors] = scene.split();
  const [survivor] = survivors as [Machine];
  const { keys } = await scene.read([survivor]);
  const away = scene.random.pick([[], survivors, [...survivors, ...scene.spares]]);
  scene.stop(away);
  scene.wipe(wiped);
  await scene.start(wiped);
  await scene.wait(...SETTLE_MS);
  await scene.start(away);
  await scene.wait(...SETTLE_MS);
  await scene.recover(survivor);
  await scene.start([survivor]);
  await scene.serve([survivor], keys);
  await scene.regroup([survivor]);
}

/** The standbys may remember the cluster. */
async function allWiped(scene: Scene): Promise<void> {
  const wiped = scene.random.pick([scene.founders, scene.fleet.machines]);
  scene.wipe(wiped);
  await scene.start(wiped);
  await scene.wait(...SETTLE_MS);
  await scene.regroup(scene.founders);
}

/** Machines without a volume of their own are restarted one after the other, faster than the ladder replaces them. */
async function wipedInTurn(scene: Scene): Promise<void> {
  const { fleet, founders, random, spares } = scene;
  for (const machine of random.shuffled(random.pick([founders, fleet.machines]))) {
    scene.wipe([machine]);
    await scene.start([machine]);
    await scene.wait(100, 3_000);
  }
  await scene.wait(...SETTLE_MS);
  scene.wipe(fleet.machines);
  await scene.start([...founders, ...spares]);
  await scene.regroup(founders);
}

/** At once, or one after the other beside members of the former cluster. */
async function restoredOnAll(scene: Scene): Promise<void> {
  const { founders, random } = scene;
  const backup = await scene.backUp();
  await scene.wait(1_000, 3_000);
  for (const group of random.chance(0.5) ? [founders] : founders.map((machine) => [machine])) {
    scene.stop(group);
    for (const machine of group) await scene.restore(machine, backup);
    await scene.start(group);
  }
  await scene.serve(founders, backup.keys);
  await scene.wait(...SETTLE_MS);
  await scene.regroup(founders);
}

/** The others go on without it. */
async function restoredOnOne(scene: Scene): Promise<void> {
  const [others, [one]] = scene.split() as [Machine[], [Machine]];
  const backup = await scene.backUp();
  await scene.wait(1_000, 3_000);
  const { keys } = await scene.read(others);
  await scene.restore(one, backup);
  await scene.start([one]);
  await scene.wait(...SETTLE_MS);
  await scene.serve(others, keys);
  await scene.regroup(others);
}

/** Each machine has a backup of its own. Then the operator does it right. */
async function restoredFromDifferentFiles(scene: Scene): Promise<void> {
  const { founders } = scene;
  const backups: Backup[] = [];
  for (let left = founders.length + 1; left > 0; left--) {
    await scene.write();
    backups.push(await scene.backUp());
  }
  scene.stop(founders);
  for (const machine of founders) await scene.restore(machine, backups.shift() as Backup);
  await scene.start(founders);
  await scene.wait(...SETTLE_MS);
  await restoreAll(scene, backups.shift() as Backup);
  await scene.regroup(founders);
}

/** A majority is restored once more from the same file, which gives the same cluster id. */
async function restoredTwice(scene: Scene): Promise<void> {
  const backup = await scene.backUp();
  scene.probes.idsMayRepeat = true;
  await restoreAll(scene, backup);
  await scene.write();
  const [again, [survivor]] = scene.split() as [Machine[], [Machine]];
  const { keys } = await scene.read([survivor]);
  scene.stop(scene.random.pick([again, scene.founders]));
  for (const machine of again) await scene.restore(machine, backup);
  await scene.start(again);
  await scene.wait(...SETTLE_MS);
  await scene.start([survivor]);
  await scene.wait(...SETTLE_MS);
  await scene.recover(survivor);
  await scene.start([survivor]);
  await scene.serve([survivor], keys);
  await scene.regroup([survivor]);
}

/** The standbys follow the survivor by themselves. The machines that were taken for lost come back with their data. */
async function recoveredAlone(scene: Scene): Promise<void> {
  const [survivor, ...lost] = scene.random.shuffled(scene.founders) as [Machine, ...Machine[]];
  const { keys } = await scene.read([survivor]);
  const standbys = scene.spares.filter(({ standby }) => standby !== null);
  const others = scene.fleet.machines.filter((machine) => machine !== survivor && !standbys.includes(machine));
  scene.stop(others);
  await scene.wait(1_000, 6_000);
  await scene.recover(survivor);
  await scene.start([survivor]);
  await scene.follow(await scene.serve([survivor], keys), standbys);
  if (scene.random.chance(0.75)) await returnWithinReach(scene, lost, survivor);
  else {
    await scene.start(lost);
    await scene.wait(...SETTLE_MS);
  }
  await scene.regroup([survivor]);
}

/** The guide's restore, on one machine. The others were switched off, and come back with their data. */
async function restoredAlone(scene: Scene): Promise<void> {
  const [one, ...lost] = scene.random.shuffled(scene.founders) as [Machine, ...Machine[]];
  const backup = await scene.backUp();
  const isMember = one.peer !== null;
  scene.stop(scene.fleet.machines);
  await scene.restoreAlone(one, backup);
  await scene.start([one]);
  await scene.serve([one], backup.keys);
  // Without a cluster folder, a cluster on a machine that was no member counts as a copy.
  if (isMember) await returnWithinReach(scene, lost, one);
  await scene.regroup([one]);
}

/** The network of the former voters may come up after their start, and the successor may then be down for a while. */
async function returnWithinReach(scene: Scene, lost: readonly Machine[], successor: Machine): Promise<void> {
  const { fleet, random } = scene;
  await scene.outlastFaults();
  const isLate = random.chance(0.5);
  for (const machine of isLate ? lost : []) fleet.cutOff([machine]);
  await scene.start(lost);
  if (isLate) await scene.wait(1_000, 6_000);
  fleet.net.heal();
  await scene.expectNoRevival(lost, ...SETTLE_MS);
  scene.stop([successor]);
  await scene.expectNoRevival(lost, ...SETTLE_MS);
  await scene.start([successor]);
}

async function restoreAll(scene: Scene, backup: Backup): Promise<void> {
  const { founders } = scene;
  scene.stop(founders);
  for (const machine of founders) await scene.restore(machine, backup);
  await scene.start(founders);
  await scene.serve(founders, backup.keys);
}

export const DISASTERS = {
  'majority-wiped': majorityWiped,
  'all-wiped': allWiped,
  'wiped-in-turn': wipedInTurn,
  'restored-on-all': restoredOnAll,
  'restored-on-one': (scene: Scene) => scene.random.pick([restoredOnOne, restoredAlone])(scene),
  'restored-from-different-files': restoredFromDifferentFiles,
  'restored-twice': restoredTwice,
  recovered: recoveredAlone,
};

export type DisasterName = keyof typeof DISASTERS;
export const DISASTER_NAMES = Object.keys(DISASTERS) as DisasterName[];
