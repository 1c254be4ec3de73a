/** A run of whole servers that are set up as `@understudy/embedded` does it, and must come back from every incident. */

import { expectTolerance } from '../guarantees/tolerance.js';
import { eachRound, simulatorOf, traceServers } from '../runs/steps.js';
import { Deployment } from './deployment.js';
import { addAll, PLAYS } from './incidents.js';
import { generationsPlanOf, type Round } from './plan.js';

export const simulator = simulatorOf(generationsPlanOf, Deployment, [
  traceServers,
  addAll,
  settle,
  eachRound(playIncident, settle),
]);

function playIncident(site: Deployment, { incident }: Round): Promise<void> {
  site.injected(incident, `${site.apps.length} copies`);
  return PLAYS[incident](site);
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
