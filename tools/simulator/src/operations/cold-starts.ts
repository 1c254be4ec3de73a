/** All machines lose power, and start with the flags that they had, however stale. */
import { ClusterService } from '@understudy/protocol';
import type { Machine } from '../machines/machine.js';
import type { Site } from './site.js';

export async function coldStart(site: Site): Promise<void> {
  for (const machine of site.inventory.machines) machine.kill({ power: false });
  await site.startAll();
}

/** Before the cold start, a voter is removed, and another store gets its address. Neither store may harm the other. */
export async function addressReused(site: Site): Promise<void> {
  const { inventory } = site;
  const [removed] = (await site.voters()) as [Machine];
  await site.stop(removed);
  inventory.retire(removed);
  await site.changeMember(ClusterService.methods.memberRemove, { id: removed.memberId });
  const stranger = inventory.provision(removed.hostName);
  // With the same token and address, it would derive the ids of the first member, and count as its emptied disk.
  stranger.config = { ...stranger.config, clusterToken: stranger.name };
  const strangerWrites = site.forkWrites(stranger, new Map());
  site.tell(`${stranger.name} runs another store at the address of ${removed.name}`);
  stranger.start();
  await site.expectService(stranger, strangerWrites);
  await coldStart(site);
  inventory.add();
  await site.expectTolerance();
  await site.expectService(stranger, strangerWrites);
  inventory.retire(stranger);
}
