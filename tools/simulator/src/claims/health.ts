/** A status that promises nothing is never wrong. So a fleet without a fault must make every claim that it can. */

import { quorumSize } from '@understudy/membership';
import type { ClusterStatusResponse } from '@understudy/protocol';
import { expectTolerance } from '../guarantees/tolerance.js';
import { namesOf, type Site } from './site.js';

/** A machine that has failed repeatedly is not promoted for a minute. */
const HEALTHY_WITHIN_MS = 180_000;

/** The failure tolerance is full, and every machine is eligible to vote. */
export async function expectHealth(site: Site): Promise<void> {
  await expectTolerance(site.fleet, site.client, site.inventory.machines);
  await site.expect('claims-made', HEALTHY_WITHIN_MS, async () => {
    const status = await site.status();
    if (status === null) return 'no leader answers';
    return whyDegraded(site, status) ?? (await whyNoReserve(site, status)) ?? whyNotHealthy(site);
  });
  await site.expectService('liveness', 'the cluster is healthy');
}

/** Votes return to the zones after an outage, so that a fleet in three zones survives the loss of each. */
export async function expectZoneSpread(site: Site): Promise<void> {
  const { voters, zones } = site.setup;
  if (voters - Math.ceil(voters / zones.length) < quorumSize(voters)) return;
  await site.expect('claims-made', HEALTHY_WITHIN_MS, async () => {
    const status = await site.status();
    // The manual says that no vote moves to a machine with repeated outages.
    if (status?.holds.some(({ reason }) => reason === 'flapping')) return null;
    const survived = status?.zones?.items.filter(({ survivesLoss }) => survivesLoss) ?? [];
    return survived.length === zones.length ? null : `the loss of only ${survived.length} zones is survived`;
  });
}

function whyDegraded({ inventory, setup: { voters } }: Site, status: ClusterStatusResponse): string | null {
  const { actions, configInFlight, failureTolerance, members } = status;
  if (status.voters !== voters) return `there are ${status.voters} voters`;
  // The status may be older than the last fault.
  const gone = members.filter(
    ({ id, role }) => role === 'voter' && !inventory.machines.some(({ peer }) => peer?.id === id),
  );
  if (gone.length > 0) return `${namesOf(gone)} is gone, and still a voter`;
  if (configInFlight || actions.length > 0) return 'the members are being changed';
  return failureTolerance === voters - quorumSize(voters) ? null : `the failure tolerance is ${failureTolerance}`;
}

async function whyNotHealthy(site: Site): Promise<string | null> {
  const { condition, problems } = (await site.observe()) ?? {};
  return condition === 'healthy' ? null : `the condition is ${condition}: ${problems?.items.map(({ text }) => text)}`;
}

async function whyNoReserve(site: Site, { members }: ClusterStatusResponse): Promise<string | null> {
  const listed = [
    ...members.filter(({ answers }) => answers),
    ...(await site.standbys()).filter(({ connected, reserved }) => connected && !reserved),
  ];
  for (const { name } of site.inventory.machines) {
    const verdict = listed.find((one) => one.name === name)?.verdict;
    if (verdict?.state !== 'fit') return `the verdict of ${name} is ${JSON.stringify(verdict)}`;
  }
  return null;
}
