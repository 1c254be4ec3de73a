/** Makes one member differ in a way that no checksum detects, and expects the cluster to find that and to repair it. */
import { type KeyValue, KVService, PutRequest } from '@understudy/protocol';
import type { Writes } from '../guarantees/writes.js';
import { DirectClient } from '../machines/direct-client.js';
import type { Machine, Peer } from '../machines/machine.js';
import { Random } from '../random.js';
import type { FleetSite } from '../runs/site.js';
import { Violation } from '../violation.js';

const KINDS = ['flip-entry', 'extra-write', 'extra-compaction'] as const;
const KEY = Buffer.from('diverging');
const VALUE = Buffer.from('a value that only one write has');
const FOUND_MS = 40_000;
const REPAIRED_MS = 120_000;
const STEP_MS = 20;

type Site = FleetSite & { readonly writes: Writes };

export async function diverge(site: Site): Promise<void> {
  const { fleet } = site;
  const random = Random.of(site.setup.seed, 'divergence');
  const kind = random.pick(KINDS);
  const leader = fleet.leader as Machine;
  // An entry that changes on the leader reaches all members alike.
  const victim = random.pick(fleet.machines.filter((machine) => kind !== 'flip-entry' || machine !== leader));
  fleet.differing = victim;
  site.injected(kind, victim.name);
  const flipped = kind === 'flip-entry' ? flipOnArrival(victim.peer as Peer) : { index: 0 };
  const client = new DirectClient(fleet);
  await fleet.done(client.call(leader, KVService.methods.put, { key: KEY, value: VALUE }));
  await fleet.run(1000);
  if (kind === 'flip-entry' && flipped.index === 0) return;
  await fleet.done(
    victim.call(async ({ state: { mvcc } }) => {
      if (kind === 'extra-write') mvcc.put(PutRequest.create({ key: KEY, value: Buffer.from('another') }));
      if (kind === 'extra-compaction') mvcc.compact(mvcc.revision);
    }),
  );
  const expect = async (text: string, withinMs: number, holds: () => boolean): Promise<void> => {
    for (const untilMs = fleet.clock.now + withinMs; !holds(); await fleet.run(STEP_MS)) {
      if (fleet.clock.now >= untilMs) throw new Violation('differences-found', `after ${kind}, ${victim.name} ${text}`);
    }
  };

  if (fleet.machines.length === 2) {
    const isReported = (): boolean =>
      fleet.leader?.peer?.member.watchedProblems.some((problems) =>
        problems().some(({ code }) => code === 'members-differ'),
      ) === true;
    await expect('is not reported', FOUND_MS, isReported);
    await fleet.always('without a majority, both serve', FOUND_MS, () =>
      fleet.machines.every(({ peer }) => peer?.member.isCorrupt === false),
    );
    site.note('differences without a majority');
    return;
  }

  const read = async (): Promise<KeyValue | undefined> =>
    (await fleet.done(client.call(victim, KVService.methods.range, { key: KEY, serializable: true })))?.kvs[0];
  await expect('is not outvoted', FOUND_MS, () => victim.peer?.member.isCorrupt === true);
  if ((await read()) !== undefined && victim.peer?.member.isOutvoted)
    throw new Violation('differences-found', `${victim.name} is outvoted, and serves its own data`);

  // Writes go on, and any machine may lose its power in the middle of the repair.
  const crashed = random.pick(fleet.machines);
  fleet.clock.after(random.below(1500), () => crashed.crash(random.integer(100, 8000), { power: false }));
  for (let write = 0; write < 8; write++) {
    void site.writes.put(random.pick(fleet.machines));
    await fleet.run(200);
  }
  const hashes = (): Set<string> =>
    new Set(fleet.machines.map(({ peer }) => JSON.stringify(peer?.member.isCorrupt || peer?.state.mvcc.hashKv(0))));
  const isWhole = (): boolean => fleet.machines.every(({ peer }) => peer?.member.isCorrupt === false);
  await expect('is not repaired', REPAIRED_MS, () => isWhole() && hashes().size === 1);
  if ((victim.peer as Peer).log.firstIndex() <= flipped.index)
    throw new Violation('differences-found', `${victim.name} keeps the changed entry ${flipped.index} in its log`);
  await site.writes.expectReadable(fleet.machines);
  site.note('differences repaired');
}

/** Changes one bit of the write before the member stores and applies it. `index` is 0 until then. */
function flipOnArrival({ log }: Peer): { index: number } {
  const flipped = { index: 0 };
  const append = log.append.bind(log);
  log.append = (write, done) => {
    for (const entry of write.entries) {
      const data = Buffer.from(entry.data);
      const at = data.indexOf(VALUE);
      if (at < 0) continue;
      data[at] = (data[at] as number) ^ 1;
      Object.assign(entry, { data });
      flipped.index = entry.index;
    }
    append(write, done);
  };
  return flipped;
}
