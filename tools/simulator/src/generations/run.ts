/** A run of whole servers that are set up as `@understudy/embedded` does it, and must come back from every incident. */
import { expectTolerance } from '../guarantees/tolerance.js';
import { withFleet } from '../machines/fleet.js';
import { Random } from '../random.js';
import type { RunResult } from '../run.js';
import { violationOf } from '../violation.js';
import { Deployment, type Trace } from './deployment.js';
import { addAll, PLAYS } from './incidents.js';
import type { GenerationsPlan } from './plan.js';

const FLAGS = [
  '--policy=activeSize=3 stabilizationTime=500ms standbySyncInterval=1s failoverAfter=5s removeDelay=60s learnerStall=60s maxAutoRemovals=9 removalWindow=60s',
  '--standby-mode=forward',
  '--heartbeat-interval=200',
];

export async function runGenerations(
  { setup, faults: rounds }: GenerationsPlan,
  trace: Trace = null,
): Promise<RunResult> {
  const results: RunResult[] = [];
  await withFleet({ seed: setup.seed, voters: 1, flags: FLAGS }, async (fleet) => {
    const site = new Deployment(fleet, setup, trace);
    const faults = new Map<string, number>();
    const broken = await play(site, rounds, faults).then(() => null, violationOf);
    const { now: simulatedMs, events } = fleet.clock;
    const operations = site.writes.acknowledged.size;
    const violation = broken && { invariant: broken.invariant, message: broken.message };
    const figures = { simulatedMs, events, operations, asked: operations, faults, counted: site.counted };
    results.push({ seed: setup.seed, violation, hash: events >>> 0, ...figures });
  }).catch((error: unknown) => {
    // The fleet reports the failure of a machine again at its end.
    if (results[0]?.violation == null) throw error;
  });
  return results[0] as RunResult;
}

async function play(site: Deployment, rounds: GenerationsPlan['faults'], faults: Map<string, number>): Promise<void> {
  site.tell(JSON.stringify(site.setup));
  site.fleet.on('peer', ({ clusterId, member, node }) => {
    site.tell(`${member.config.name} is a member of ${clusterId}`);
    node.on('leader-change', () => node.isLeader && site.tell(`${member.config.name} leads`));
  });
  addAll(site);
  await settle(site);
  for (const { at, incident, seed } of rounds) {
    site.tell(`round ${at}: ${incident}`);
    site.random = Random.of(seed, 'round');
    faults.set(incident, (faults.get(incident) ?? 0) + 1);
    await PLAYS[incident](site);
    await settle(site);
  }
}

async function settle(site: Deployment): Promise<void> {
  const { fleet, writes } = site;
  site.heal();
  await site.expectReady();
  // Among ready copies there is one holder, whatever happened before.
  site.maySplit = false;
  await site.run(3_000);
  await site.expectReady();
  for (const machine of site.machines) await fleet.done(writes.put(machine));
  await writes.expectReadable(site.machines);
  await expectTolerance(fleet, site.client, site.machines);
  for (const app of site.apps) app.losses = [];
}
