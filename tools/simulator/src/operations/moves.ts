/** Operations that give machines new addresses. To a guard, each looks like a copied disk. */
import { ClusterService, ObserverService } from '@understudy/protocol';
import type { Writes } from '../guarantees/writes.js';
import type { Machine } from '../machines/machine.js';
import type { Site } from './site.js';

const OVERLAP_STEPS = 15;
const STEP_MS = 1_000;

export async function move(site: Site): Promise<void> {
  const [old] = (await site.voters()) as [Machine];
  await site.stop(old);
  await moveToNewHost(site, old);
}

/** After a move, the old host boots with its service still enabled, and a local client writes to it. */
export async function oldHostBoots(site: Site): Promise<void> {
  const { fleet, inventory, random, writes } = site;
  const [old] = (await site.voters()) as [Machine];
  await site.stop(old);
  const oldWrites = site.forkWrites(old);
  const moved = await moveToNewHost(site, old);
  site.tell(`${old.name} boots`);
  old.start();
  // Its revision stays behind that of the new host, or overtakes it.
  const writesPerStep = random.pick([0, 1, 3]);
  for (let step = 0; step < OVERLAP_STEPS; step++) {
    for (let sent = 0; sent < writesPerStep; sent++) void oldWrites.put(old);
    void oldWrites.verifyAt(old);
    void writes.verifyAt(moved);
    await fleet.run(STEP_MS);
  }
  await expectConflictReported(site, old, oldWrites, moved);
  // The operator chooses the new host, and gives up what only the old one has.
  inventory.retire(old);
}

/** All machines move to another subnet. Their flags are updated, and the operator runs no command. */
export async function renumber(site: Site): Promise<void> {
  const { fleet, inventory } = site;
  for (const machine of inventory.machines) await site.stop(machine);
  for (const machine of inventory.machines) fleet.move(machine, inventory.newAddress());
  for (const machine of inventory.machines) inventory.configure(machine);
  await site.startAll();
}

/** Follows the manual for a stopped member. An only voter must run before `member update` can work. */
async function moveToNewHost(site: Site, old: Machine): Promise<Machine> {
  const { inventory, setup } = site;
  const moved = inventory.copyOf(old);
  site.tell(`${old.name} moves to ${moved.name}`);
  moved.config = { ...moved.config, name: old.config.name };
  inventory.retire(old);
  const others = [...inventory.machines];
  inventory.machines.push(moved);
  inventory.configure(moved);
  if (setup.voters === 1) {
    moved.start();
    // Its standbys know no other address.
    for (const standby of others) await site.restart(standby);
  }
  await site.changeMember(ClusterService.methods.memberUpdate, {
    id: old.memberId,
    peerUrls: [...moved.config.advertisePeerUrls],
  });
  moved.start();
  // A standby that has not reached the new host yet cannot know that the old one is stale.
  for (const machine of setup.voters === 1 ? inventory.machines : [moved]) await site.expectService(machine);
  return moved;
}

/** While both hosts serve histories that have diverged, at least one must report a critical problem. */
function expectConflictReported(site: Site, old: Machine, oldWrites: Writes, moved: Machine): Promise<void> {
  const { client, fleet, writes } = site;
  return site.expect('conflict-reported', async () => {
    const oldKeys = await fleet.done(oldWrites.keysAt(old));
    const movedKeys = await fleet.done(writes.keysAt(moved));
    if (oldKeys === null || movedKeys === null || [...oldKeys].every((key) => movedKeys.has(key))) return null;
    for (const machine of [moved, old]) {
      const observed = await fleet.done(client.call(machine, ObserverService.methods.observe));
      if (!observed?.state?.problems?.items.some(({ severity }) => severity === 'critical')) continue;
      site.count('conflicts reported');
      return null;
    }
    return `${old.name} and ${moved.name} serve different data, and neither reports a critical problem`;
  });
}
