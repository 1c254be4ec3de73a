/**
 * A run of whole servers that make backups. Each round adds hazards, has one incident, and ends the hazards. The backups
 * must then become good again. All along, real restores are compared with the states that the clusters had.
 */

import { MemoryFiles } from '@understudy/store/testing';
import { expectTolerance } from '../guarantees/tolerance.js';
import { onVirtualTime } from '../machines/virtual-globals.js';
import { Random } from '../random.js';
import type { RunResult } from '../run.js';
import { type Violation, violationOf } from '../violation.js';
import { VirtualClock } from '../virtual-clock.js';
import { Auditor } from './auditor.js';
import { addHazard } from './hazards.js';
import { History } from './history.js';
import { PLAYS } from './incidents.js';
import type { BackupPlan, Round } from './plan.js';
import { repeatDisasters } from './repeated-disasters.js';
import { withScratchFiles } from './scratch-files.js';
import { Site, type Trace } from './site.js';

/** The longest time between two steps of a round. */
const STEP_MS = 5_000;

export function runBackups({ setup, faults: rounds }: BackupPlan, trace: Trace = null): Promise<RunResult> {
  const site = new Site(new VirtualClock(), setup, trace);
  site.tell(JSON.stringify(setup));
  return onVirtualTime(site.clock, Random.of(setup.seed, 'globals'), async () => {
    const broken = await site.recording(() => withScratchFiles(() => play(site, rounds))).then(() => null, violationOf);
    for (const cluster of site.clusters) await cluster.end();
    return resultOf(site, broken);
  });
}

async function play(site: Site, rounds: readonly Round[]): Promise<void> {
  const auditor = new Auditor(site);
  const disks = Array.from({ length: site.setup.voters }, () => new MemoryFiles());
  await auditor.expectGood(site.launch('production', { disks, history: new History() }), 'backups-recover');
  for (const round of rounds) await playRound(site, auditor, round);
  await repeatDisasters(site, auditor);
}

async function playRound(site: Site, auditor: Auditor, { at, hazards, incident, seed }: Round): Promise<void> {
  site.tell(`round ${at}`);
  site.random = Random.of(seed, 'round');
  const beganMs = site.clock.now;
  const wait = (): Promise<void> => auditor.watch(site.random.below(STEP_MS));
  const undos: (() => void)[] = [];
  const endHazards = async (): Promise<void> => {
    for (const undo of site.random.shuffled(undos.splice(0))) {
      await wait();
      undo();
    }
  };
  for (const machine of site.production.machines) void site.production.writes.put(machine);
  for (const hazard of hazards) {
    undos.push(addHazard(site, hazard));
    await wait();
  }
  await wait();
  site.injected(incident, site.production.name);
  await PLAYS[incident]({ site, auditor, isCalm: hazards.length === 0, endHazards });
  await endHazards();
  await auditor.expectGood(site.production, 'backups-recover');
  await auditor.testPast(beganMs);
  await auditor.testRetention();
  const { client, fleet, machines, writes } = site.production;
  await writes.expectReadable(machines);
  await expectTolerance(fleet, client, machines);
}

function resultOf({ clock, clusters, counted, faults, setup }: Site, broken: Violation | null): RunResult {
  const operations = new Set(clusters.flatMap(({ history }) => history.moments)).size;
  return {
    seed: setup.seed,
    violation: broken && { invariant: broken.invariant, message: broken.message },
    hash: (clock.events * 31 + operations) >>> 0,
    simulatedMs: clock.now,
    events: clock.events,
    operations,
    asked: counted.get('restores') ?? 0,
    faults,
    counted,
  };
}
