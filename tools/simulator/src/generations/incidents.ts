/** What happens to a deployment. Each incident starts with a working cluster, and says which writes may be lost. */
import type { Machine } from '../machines/machine.js';
import { Violation } from '../violation.js';
import type { App } from './app.js';
import { type Deployment, leadersAmong } from './deployment.js';
import type { Incident } from './plan.js';

const BALANCER = '198.51.100.250';
/** Long enough for a survivor to miss writes, and too short for it to be replaced. */
const LAG_MS = 3_000;
/** Two clusters behind one name have noticed each other by then. */
const MEET_MS = 12_000;
const WRITE_MS = 500;
const HANDOVER_MS = 25_000;
/** How long the name lags behind a copy that was replaced. */
const NAME_LAG_MS = 2_000;
/** A machine has stored by then that it still has a leader. It does so every 5 s at the longest `goneAfterMs`. */
const SAVED_MS = 6_000;
/** The lock has most likely been with a standby by then. */
const STANDBY_TURN_MS = 60_000;

export const PLAYS: Readonly<Record<Incident, (site: Deployment) => Promise<void>>> = {
  async 'majority-lost'(site) {
    const [survivor, ...others] = site.voters as [Machine, ...Machine[]];
    site.cutOff([survivor]);
    await site.run(site.random.below(LAG_MS));
    await lose(site, others);
  },

  /** Only one machine reaches the last voter, and the name hides that voter from the rest. They must not go on without it. */
  async 'survivor-hidden'(site) {
    const [survivor, ...others] = site.voters as [Machine, ...Machine[]];
    await lose(site, others, async () => {
      const [, ...rest] = site.random.shuffled(site.machines.filter((machine) => machine !== survivor));
      site.separate([survivor], rest);
      await site.run(recoveryMs(site));
      site.heal();
    });
  },

  /** Preferably while a standby holds the lock: its lease outlives all data. */
  async 'members-lost'(site) {
    const standbys = site.apps.filter(({ machine }) => machine.peer === null);
    const untilMs = site.fleet.clock.now + (standbys.length > 0 ? STANDBY_TURN_MS : 0);
    while (site.fleet.clock.now < untilMs && !standbys.some(({ holdsLock }) => holdsLock)) await site.run(500);
    await lose(
      site,
      site.machines.filter(({ peer }) => peer !== null),
    );
  },

  async 'lost-in-handover'(site) {
    const [first, second] = site.voters as [Machine, Machine];
    site.replace(first);
    await site.run(site.random.below(8_000));
    await lose(site, [second]);
  },

  /** An orchestrator replaces each copy that is not ready in time, at a new address and sooner than `goneAfterMs`. */
  async 'crash-loop'(site) {
    const { setup, random } = site;
    const [survivor] = site.voters as [Machine];
    const others = () => site.machines.filter((machine) => machine !== survivor);
    const app = site.apps.find(({ machine }) => machine === survivor) as App;
    await site.run(LAG_MS);
    app.request = setup.isAutomatic ? null : 'recover';
    const untilMs = site.fleet.clock.now + 3 * recoveryMs(site);
    while (app.losses.length === 0) {
      if (site.fleet.clock.now > untilMs) throw new Violation('comes-back', 'no generation starts in a crash loop');
      const replaced = others();
      for (const machine of replaced) machine.kill();
      const lagMs = random.below(NAME_LAG_MS);
      for (const _ of replaced) site.add();
      await site.run(lagMs);
      for (const machine of replaced) site.remove(machine);
      await site.run(setup.goneAfterMs - lagMs);
    }
    app.request = null;
  },

  async 'restart-of-all'(site) {
    for (const machine of site.machines) machine.kill({ power: site.random.chance(0.5) });
    for (const machine of site.random.shuffled(site.machines)) {
      machine.start();
      await site.run(site.random.pick([0, 1_000, 15_000]));
    }
  },

  async partition(site) {
    site.cutOff(site.voters.slice(0, 2));
    await site.run(recoveryMs(site));
  },

  async 'name-lapses'(site) {
    const hidden = site.voters.slice(0, 2);
    site.cutOff(hidden);
    // Short lapses must not add up.
    for (let lapse = 0; lapse < 3; lapse++) {
      for (const machine of hidden) site.unlisted.add(machine);
      await site.run(site.setup.goneAfterMs - 3_000);
      site.unlisted.clear();
      await site.run(5_000);
    }
  },

  async 'voters-return'(site) {
    const hidden = site.voters.slice(0, 2);
    for (const machine of hidden) machine.kill();
    site.listRunning();
    const spares = hidden.map(() => site.add());
    const rest = site.machines.filter((machine) => !hidden.includes(machine));
    await site.run(LAG_MS);
    await recover(site, rest);
    site.writes.keepOnly(new Set());
    await site.fleet.done(site.writes.put(site.random.pick(rest)));
    for (const machine of hidden) machine.start();
    await expectUndisturbed(site, rest);
    await retire(site, spares);
  },

  /** The other side is a majority of the copies, and takes the quorum for gone. */
  async 'quorum-hidden'(site) {
    const quorum = site.voters.slice(0, 2);
    const spares = quorum.map(() => site.add());
    await site.expectReady();
    site.maySplit = true;
    const rest = site.hide(quorum);
    await site.run(LAG_MS);
    await recover(site, rest);
    await site.writable(rest);
    await rejoin(site, quorum, rest);
    await retire(site, spares);
  },

  async 'minority-hidden'(site) {
    // The copies count each other within this time.
    await site.run(MEET_MS);
    const [voter] = site.voters as [Machine];
    const candidates = site.random.shuffled([voter, ...site.machines.filter(({ peer }) => peer === null)]);
    const rest = site.hide(candidates.slice(0, 1 + site.random.below(Math.floor(site.machines.length / 2))));
    await site.run(2 * recoveryMs(site));
    await expectUndisturbed(site, rest);
  },

  /** An empty copy that sees only itself bootstraps a cluster. */
  async 'restart-while-hidden'(site) {
    const alone = site.random.pick(site.machines);
    site.maySplit = true;
    const rest = site.hide([alone]);
    site.restartEmpty(alone);
    await site.expectReady([alone]);
    await site.writable([alone]);
    await site.run(MEET_MS);
    await rejoin(site, rest, [alone]);
  },

  /** All but the last hand over. The first starts long before the others. */
  async 'restart-in-turn'(site) {
    site.listRunning();
    const order = site.random.shuffled(site.machines);
    for (const machine of order.slice(0, -1)) await leave(site, machine);
    order.at(-1)?.kill();
    for (const machine of order) {
      machine.start();
      await site.run(machine === order[0] ? recoveryMs(site) : 1_000);
    }
  },

  async 'split-start'(site) {
    removeAll(site);
    site.maySplit = true;
    site.answer = ({ hostName }) => [hostName];
    for (const machine of addAll(site)) await site.expectReady([machine]);
    site.answer = null;
    await site.run(MEET_MS);
    const serving = await site.writable(leadersAmong(site.machines));
    if (serving.length > 1) throw new Violation('one-generation', `${serving.length} clusters have met, and serve`);
    for (const app of site.apps) app.request = site.setup.isAutomatic ? null : 'yield';
    await site.expectReady();
    for (const app of site.apps) app.request = null;
  },

  async image(site) {
    removeAll(site);
    const builder = site.add();
    await site.expectReady();
    await site.fleet.done(site.writes.put(builder));
    site.remove(builder);
    for (let copy = 0; copy < site.setup.copies; copy++) site.add(builder.files.clone());
    if (site.random.chance(0.5)) site.cutOff(site.machines.slice(0, 1));
    await site.run(recoveryMs(site));
  },

  async 'load-balancer'(site) {
    removeAll(site);
    site.answer = () => [BALANCER];
    site.fleet.net.balancers.set(BALANCER, () => site.random.pick(site.machines).hostName);
    addAll(site);
    await site.run(MEET_MS);
  },
};

/** Only writes that no surviving member has may be lost, and a copy that has seen them must be told. */
async function lose(site: Deployment, victims: readonly Machine[], meanwhile?: () => Promise<void>): Promise<void> {
  const { fleet, writes } = site;
  const witnesses = site.apps.filter(
    ({ machine }) => !victims.includes(machine) && machine.peer?.member.isLearner === false,
  );
  const clusterId = witnesses[0]?.machine.peer?.clusterId;
  for (const machine of victims) site.replace(machine);
  fleet.net.heal();
  const reads = witnesses.map(({ machine }) => writes.keysAt(machine, { serializable: true }));
  writes.keepOnly(new Set((await fleet.done(Promise.all(reads))).flatMap((keys) => [...(keys ?? [])])));
  await site.run(LAG_MS);
  await meanwhile?.();
  await recover(site, site.machines);
  const expected = fleet.leading.clusterId === clusterId ? '' : 'recent-changes';
  const misled = witnesses.find(({ losses }) => losses.join() !== expected);
  if (misled === undefined) return;
  throw new Violation('loss-reported', `${misled.machine.name} was told "${misled.losses}", not "${expected}"`);
}

/** `mistaken` have started a cluster while `kept` had their quorum. */
async function rejoin(site: Deployment, kept: Machine[], mistaken: Machine[]): Promise<void> {
  // A quick restart does not interrupt the quorum, if the disks show that it began after the other cluster did.
  if (site.setup.goneAfterMs > 2 * MEET_MS && site.random.chance(0.5)) {
    const isOrderKnown = site.random.chance(0.5);
    if (isOrderKnown) await site.run(SAVED_MS);
    for (const machine of kept) machine.kill();
    for (const machine of kept) machine.start();
    await site.run(2 * MEET_MS);
    if (!isOrderKnown) return meetInUnknownOrder(site, kept, mistaken);
  }
  const apps = site.apps.filter(({ machine }) => mistaken.includes(machine));
  for (const app of apps) app.losses = [];
  await expectUndisturbed(site, kept);
  if (!site.setup.isAutomatic) {
    for (const app of apps) app.request = 'recover';
    await site.run(MEET_MS);
    for (const app of apps) app.request = null;
    const [stray] = await site.writable(leadersAmong(mistaken));
    if (stray !== undefined) throw new Violation('one-generation', `${stray.name} accepts writes in a second cluster`);
    if (leadersAmong(mistaken).length === 0) throw new Violation('only-on-request', 'the second cluster has yielded');
  }
  await request(site, site.machines, site.random.pick(apps));
  expectLossReported(apps);
}

/** Either cluster may stay ready, but the voters that have kept their quorum give up their data only on request. */
async function meetInUnknownOrder(site: Deployment, kept: Machine[], mistaken: Machine[]): Promise<void> {
  const clusterId = leadersAmong(kept)[0]?.peer?.clusterId;
  for (const app of site.apps) app.losses = [];
  site.heal();
  await site.run(recoveryMs(site));
  const leaders = leadersAmong(site.machines).filter(({ peer }) => peer?.clusterId === clusterId);
  if (leaders.length === 0) throw new Violation('only-on-request', 'a cluster has yielded after a quick restart');
  const serves = (await site.writable(leaders)).length > 0;
  if (!serves) site.writes.keepOnly(new Set());
  const others = leadersAmong(site.machines).filter((machine) => !leaders.includes(machine));
  const [stray] = serves ? await site.writable(others) : [];
  if (stray !== undefined) throw new Violation('one-generation', `${stray.name} accepts writes in a second cluster`);
  const yielding = site.apps.filter(({ machine }) => (serves ? mistaken : kept).includes(machine));
  const app = site.random.pick(yielding);
  app.request = 'yield';
  await site.expectReady();
  app.request = null;
  expectLossReported(yielding);
}

function expectLossReported(apps: Deployment['apps']): void {
  const untold = apps.find(({ losses }) => losses.length === 0);
  if (untold === undefined) return;
  throw new Violation('loss-reported', `${untold.machine.name} has rejoined without an event`);
}

/** Heals the network and the name. The leader of these machines must accept every write meanwhile. */
async function expectUndisturbed(site: Deployment, machines: readonly Machine[]): Promise<void> {
  await site.run(LAG_MS);
  site.heal();
  for (let passedMs = 0; passedMs < MEET_MS; passedMs += WRITE_MS) {
    const [leader] = leadersAmong(machines);
    if (leader === undefined || !(await site.fleet.done(site.writes.put(leader)))) {
      throw new Violation(
        'quorum-serves',
        `the side that has kept its quorum refuses a write; ${site.fleet.describe()}`,
      );
    }
    await site.run(WRITE_MS);
  }
}

async function retire(site: Deployment, spares: readonly Machine[]): Promise<void> {
  for (const machine of spares) {
    await site.expectReady();
    await leave(site, machine);
    site.remove(machine);
  }
  await site.run(MEET_MS);
}

async function leave(site: Deployment, machine: Machine): Promise<void> {
  machine.leave();
  for (let passedMs = 0; machine.running && passedMs < HANDOVER_MS; passedMs += WRITE_MS) await site.run(WRITE_MS);
  machine.kill();
}

async function recover(site: Deployment, machines: Machine[]): Promise<void> {
  if (!site.setup.isAutomatic) {
    await site.run(recoveryMs(site));
    const told = site.apps.find(({ losses }) => losses.length > 0);
    if (told !== undefined) throw new Violation('only-on-request', `${told.machine.name} is in a new generation`);
  }
  await request(site, machines);
}

async function request(site: Deployment, machines: Machine[], yielding?: App): Promise<void> {
  const app = yielding ?? site.random.pick(site.apps.filter(({ machine }) => machines.includes(machine)));
  if (!site.setup.isAutomatic) app.request = yielding === undefined ? 'recover' : 'yield';
  await site.expectReady(machines);
  app.request = null;
}

/** A new generation would have started by then. */
function recoveryMs({ setup }: Deployment): number {
  return Math.max(setup.goneAfterMs, setup.ttlSeconds * 1000) + 15_000;
}

function removeAll(site: Deployment): void {
  for (const machine of site.machines) site.remove(machine);
  site.writes.keepOnly(new Set());
}

export function addAll(site: Deployment): Machine[] {
  return Array.from({ length: site.setup.copies }, () => site.add());
}
