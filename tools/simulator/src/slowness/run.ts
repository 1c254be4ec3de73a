/**
 * A run of whole servers in which disks and links are slow for several lease TTLs, and some leaders crash. Clients write,
 * read and renew leases throughout. Some runs instead copy the data over narrow links. A standby is ready, so that a wrong verdict would replace a voter.
 */

import { expectTolerance } from '../guarantees/tolerance.js';
import { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import { FleetSite, type Totals } from '../runs/site.js';
import { eachRound, simulatorOf, traceServers } from '../runs/steps.js';
import { Clients } from './clients.js';
import { copyOverNarrowLinks, isCopyKind } from './copies.js';
import { type Round, type SlowdownKind, type SlownessPlan, slownessPlanOf } from './plan.js';
import { checkHasLeader, checkReactions } from './reactions.js';
import { machinesIn, restoreSpeed, SLOWDOWN_MS, SLOWDOWNS } from './slowdowns.js';

const START_WITHIN_MS = 30_000;
/** The time at full speed before and after each slowdown. */
const CALM_MS = 10_000;
const FLAPPING_MS = 60_000;

class Site extends FleetSite<SlownessPlan> {
  readonly clients: Clients;

  constructor(plan: SlownessPlan) {
    const { seed, voters } = plan.setup;
    const flags = [`--policy=activeSize=${voters} failoverAfter=4s stabilizationTime=1s`];
    super(plan, new Fleet({ seed, voters, flags, founding: 'initial-cluster' }));
    this.clients = new Clients(this.fleet, plan.setup, this.fleet.add(voters));
  }

  get totals(): Totals {
    const operations = this.clients.writes.acknowledged.size + this.clients.reads;
    return { operations, asked: operations };
  }
}

export const simulator = simulatorOf(slownessPlanOf, Site, [traceServers, bootstrap, eachRound(playRound), countCalls]);

async function bootstrap({ clients, fleet }: Site): Promise<void> {
  fleet.add(1);
  for (const machine of fleet.machines) machine.start();
  await fleet.until('one stands by', START_WITHIN_MS, () => fleet.leader !== null && fleet.standbys.length === 1);
  checkHasLeader(fleet);
  await clients.start();
  await fleet.run(CALM_MS);
}

function playRound(site: Site, { kind }: Round): Promise<void> {
  return isCopyKind(kind) ? copyOverNarrowLinks(site, kind) : slowDown(site, kind);
}

async function slowDown(site: Site, kind: SlowdownKind): Promise<void> {
  const { clients, fleet, random } = site;
  const slowdown = SLOWDOWNS[kind];
  // The spare may be a voter that an earlier round has made flap. It gets no vote until that is over.
  if (slowdown.replaces === 'follower' && fleet.learners.length > 0) await fleet.run(FLAPPING_MS);
  const leader = fleet.leader as Machine;
  const voters = fleet.voters.map((name) => fleet.machine(name));
  const followers = random.shuffled(voters.filter((voter) => voter !== leader));
  clients.connect([...followers, leader]);

  const ended = new AbortController();
  const targets = { fleet, random, leader, follower: followers[0] as Machine, followers, signal: ended.signal };
  clients.excuse(machinesIn(slowdown.delaysReads, targets), slowdown.delaysRenewals === true);
  const stopChecking = checkReactions(targets, slowdown);
  site.injected(kind, slowdown.begin(targets));
  await fleet.run(SLOWDOWN_MS);

  ended.abort();
  restoreSpeed(fleet);
  site.tell('full speed');
  await fleet.run(CALM_MS);
  await expectTolerance(fleet, clients.client, fleet.machines);
  stopChecking();
}

function countCalls(site: Site): void {
  site.count('linearizable reads', site.clients.reads);
  site.count('leases renewed', site.clients.renewals);
}
