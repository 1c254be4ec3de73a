/** Another cluster gets the address of a dead voter. No write that a client sends to this cluster may end up there. */
import type { Machine } from '../../machines/machine.js';
import { Violation } from '../../violation.js';
import { isolate } from '../hazards.js';
import { settleLinks } from '../settle.js';
import type { Site } from '../site.js';

/** The manual lets a redirect rest on a proof from the last second. */
const VACANT_MS = [1_000, 3_000] as const;
const MAX_LED_MS = 6_000;
const LEADERLESS_MS = 12_000;
const WRITE_EVERY_MS = 500;

export async function testAddressReuse(site: Site): Promise<void> {
  const { fleet, inventory, random, writes } = site;
  await settleLinks(site);
  const status = await site.status();
  const [victim] = status === null ? [] : site.victims(status);
  if (victim === undefined) return site.note('not claimed: address-reuse');
  site.fail([victim]);
  await fleet.run(random.integer(...VACANT_MS));
  const stranger = startOtherCluster(site, victim);
  await keepWriting(site, random.below(MAX_LED_MS));
  // Without a leader, standbys and learners try the other addresses that they know.
  const leader = inventory.running.find(({ peer }) => peer?.node.isLeader);
  if (leader !== undefined && random.chance(0.5)) isolate(site, leader);
  else if (leader !== undefined) site.fail([leader]);
  await keepWriting(site, LEADERLESS_MS);
  const keys = await fleet.done(writes.keysAt(stranger));
  if (keys === null) throw new Violation('address-reuse', `the other cluster does not serve; ${fleet.describe()}`);
  if (keys.size > 0) {
    const strays = [...keys].join(', ');
    throw new Violation('address-reuse', `the cluster at the address of ${victim.name} got the writes ${strays}`);
  }
  stranger.wipe();
  site.confirmed('address-reuse');
}

/** It has the same secret, as if both were deployed from one template. */
function startOtherCluster(site: Site, { config }: Machine): Machine {
  const [stranger] = site.fleet.add(1) as [Machine];
  const { name } = stranger;
  const initialCluster = [{ name, peerUrls: config.advertisePeerUrls }];
  stranger.config = { ...config, name, initialCluster, clusterToken: name, join: [] };
  stranger.start();
  site.injected('other cluster', `${name} at the address of ${config.name}`);
  return stranger;
}

async function keepWriting({ fleet, inventory, writes }: Site, forMs: number): Promise<void> {
  for (let ms = 0; ms < forMs; ms += WRITE_EVERY_MS) {
    for (const machine of inventory.running) if (machine.peer?.member.isLearner !== false) void writes.put(machine);
    await fleet.run(WRITE_EVERY_MS);
  }
}
