/** A data directory is copied to a test machine, whose flags name no other machine. A test there deletes all keys. */
import { KVService } from '@understudy/protocol';
import { recovered } from '../disasters/offline.js';
import { ALL_KEYS } from '../guarantees/writes.js';
import type { Machine } from '../machines/machine.js';
import { poll } from '../machines/poll.js';
import type { Site } from './site.js';

const PATIENCE_MS = 12_000;

export async function testCopy(site: Site): Promise<void> {
  const { client, fleet, inventory, random, writes } = site;
  const source = random.pick(inventory.machines);
  const isVoter = (await site.voters()).includes(source);
  // A follower has the writes that were acknowledged before its last read.
  const copied = writes.acknowledged;
  await site.expectService(source);
  const copy = inventory.copyOf(source);
  site.tell(`${source.name} is copied to ${copy.name}`);
  if (random.chance(0.5)) copy.config = { ...copy.config, name: source.config.name };
  copy.start();
  if (await serves(site, copy)) site.count('copies that served');
  else if (isVoter) {
    // This is what --force-new-cluster runs. It needs the data, so the refusal must have left that in place.
    copy.kill();
    copy.files = await recovered(copy);
    copy.start();
    await site.expectService(copy, site.forkWrites(copy, copied));
    site.count('copies made independent');
  }
  await fleet.done(client.call(copy, KVService.methods.deleteRange, ALL_KEYS));
  inventory.retire(copy);
}

async function serves({ fleet, writes }: Site, copy: Machine): Promise<boolean> {
  const whyNot = async () => ((await fleet.done(writes.keysAt(copy))) === null ? 'the read fails' : null);
  return (await poll(fleet, PATIENCE_MS, whyNot)) === null;
}
