/**
 * A run of whole servers that make backups. Each round adds hazards, has one incident, and ends the hazards. The backups
 * must then become good again. All along, real restores are compared with the states that the clusters had.
 */

import { MemoryFiles } from '@understudy/store/testing';
import { expectTolerance } from '../guarantees/tolerance.js';
import { eachRound, simulatorOf } from '../runs/steps.js';
import { Violation } from '../violation.js';
import { Auditor } from './auditor.js';
import type { Cluster } from './cluster.js';
import { addHazard } from './hazards.js';
import { History } from './history.js';
import { PLAYS } from './incidents.js';
import { backupPlanOf, type Round } from './plan.js';
import { repeatDisasters } from './repeated-disasters.js';
import { Site } from './site.js';

/** The longest time between two steps of a round. */
const STEP_MS = 5_000;

class AuditedSite extends Site {
  readonly auditor: Auditor = new Auditor(this);
}

export const simulator = simulatorOf(backupPlanOf, AuditedSite, [
  launch,
  eachRound(playIncident, expectService),
  (site) => repeatDisasters(site, site.auditor),
]);

async function launch(site: AuditedSite): Promise<void> {
  const disks = Array.from({ length: site.setup.voters }, () => new MemoryFiles());
  await site.auditor.expectGood(site.launch('production', { disks, history: new History() }), 'backups-recover');
}

async function playIncident(site: AuditedSite, { hazards, incident }: Round): Promise<void> {
  const { auditor } = site;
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
  const before = site.production;
  await PLAYS[incident]({ site, auditor, isCalm: hazards.length === 0, endHazards });
  await endHazards();
  await auditor.expectGood(site.production, 'backups-recover');
  if (incident === 'recover' || incident === 'disaster') expectHigherRevision(before, site.production);
  await auditor.testPast(beganMs);
  await auditor.testRetention();
}

function expectHigherRevision(lost: Cluster, { history, name }: Cluster): void {
  const first = history.moments[0]?.revision ?? 0;
  if (first <= lost.revision)
    throw new Violation('tokens-rise', `${name} starts at revision ${first}, after ${lost.revision}`);
}

async function expectService(site: Site): Promise<void> {
  const { client, fleet, machines, writes } = site.production;
  await writes.expectReadable(machines);
  await expectTolerance(fleet, client, machines);
}
