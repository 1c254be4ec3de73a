/** A machine starts from a copy of a disk while the real cluster can be reached. It must never lead a cluster of its own. */
import type { Machine } from '../../machines/machine.js';
import { Violation } from '../../violation.js';
import { settleLinks } from '../settle.js';
import type { Site } from '../site.js';

const WATCH_MS = 10_000;
const STEP_MS = 500;
const REGISTERS_WITHIN_MS = 30_000;

export async function testClone(site: Site): Promise<void> {
  const { inventory, random } = site;
  await settleLinks(site);
  const standby = random.shuffled(inventory.running).find((machine) => machine.standby !== null);
  if (standby !== undefined && random.chance(0.3)) return cloneStandby(site, standby);
  inventory.takeImage(random.pick(inventory.running.filter(({ peer }) => peer !== null)));
  const { source, files } = random.pick(random.chance(0.5) ? inventory.images.slice(0, 1) : inventory.images);
  const isRestore = source.running && random.chance(0.4);
  const clone = isRestore ? source : inventory.add(source.config.zone);
  site.injected(isRestore ? 'restored snapshot' : 'cloned member', `${source.name} as ${clone.name}`);
  clone.mayRefuse = true;
  inventory.reinstall(clone, null, files.clone());
  await watchForSecondLeader(site, clone);
  // The cluster must have the writes that the clone has acknowledged.
  clone.kill();
  await site.expectService('cloned-disk', `${clone.name} ran on an image of ${source.name}`);
  site.confirmed('cloned-disk');
  if (isRestore) inventory.reinstall(clone);
  else inventory.retire(clone);
}

/** Two leaders overlap for a moment in an ordinary election, but never for a whole step. */
async function watchForSecondLeader({ fleet, inventory, writes }: Site, clone: Machine): Promise<void> {
  let wasSplit = false;
  for (let ms = 0; ms < WATCH_MS; ms += STEP_MS) {
    void writes.put(clone);
    await fleet.run(STEP_MS);
    const leaders = inventory.running.filter(({ peer }) => peer?.node.isLeader);
    if (leaders.length > 1 && wasSplit) throw new Violation('cloned-disk', `two machines lead: ${fleet.describe()}`);
    wasSplit = leaders.length > 1;
  }
}

async function cloneStandby(site: Site, source: Machine): Promise<void> {
  const { inventory } = site;
  const clone = inventory.add(source.config.zone);
  site.injected('cloned standby', `${source.name} as ${clone.name}`);
  inventory.reinstall(clone, null, inventory.takeImage(source));
  await site.expect('cloned-standby', REGISTERS_WITHIN_MS, async () => {
    const standbys = (await site.standbys()).filter(({ connected }) => connected);
    const listed = inventory.named([...standbys, ...((await site.status())?.members ?? [])]);
    return listed.includes(source) && listed.includes(clone) ? null : `${source.name} or its clone is not listed`;
  });
  site.confirmed('cloned-standby');
  inventory.retire(clone);
}
