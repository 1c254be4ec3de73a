/** "Survives N failures" and "survives the loss of this zone": those machines fail at once, and writes must go on. */
import { quorumSize } from '@understudy/membership';
import { settleLinks } from '../settle.js';
import { namesOf, type Site } from '../site.js';

export async function testTolerance(site: Site): Promise<void> {
  await settleLinks(site);
  const status = await site.status();
  if (status === null || status.failureTolerance === 0) return site.note('not claimed: failure-tolerance');
  const victims = site.victims(status).slice(0, status.failureTolerance);
  site.fail(victims);
  const promise = `the failure tolerance was ${status.failureTolerance} when ${namesOf(victims)} failed`;
  await site.expectService('failure-tolerance', promise);
  site.confirmed('failure-tolerance');
}

/** "Healthy" promises the full tolerance of `activeSize` voters. */
export async function testHealthy(site: Site): Promise<void> {
  await settleLinks(site);
  const { condition, status } = (await site.observe()) ?? {};
  if (condition !== 'healthy' || status === undefined) return site.note('not claimed: healthy');
  const { voters } = site.setup;
  const victims = site.victims(status).slice(0, voters - quorumSize(voters));
  site.fail(victims);
  await site.expectService('healthy', `the cluster was healthy when ${namesOf(victims)} failed`);
  site.confirmed('healthy');
}

export async function testZoneLoss(site: Site): Promise<void> {
  await settleLinks(site);
  const survived = (await site.status())?.zones?.items.filter(({ survivesLoss }) => survivesLoss) ?? [];
  if (survived.length === 0) return site.note('not claimed: zone-loss');
  const { zone } = site.random.pick(survived);
  site.fail(site.inventory.running.filter(({ config }) => config.zone === zone));
  await site.expectService('zone-loss', `the cluster was to survive the loss of zone ${zone}`);
  site.confirmed('zone-loss');
}
