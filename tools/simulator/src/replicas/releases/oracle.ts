/** Compares the members with what the acknowledged commands must have made. */
import { inspect, isDeepStrictEqual } from 'node:util';
import { Violation } from '../../violation.js';
import type { Shop } from './shop.js';
import type { ReleasesSite } from './site.js';

/** Repeats every command that was not acknowledged, with its id. */
export function settleDoubts(site: ReleasesSite): Promise<void> {
  const { fleet, inDoubt, random } = site;
  return site.expect('liveness', async () => {
    await fleet.done(
      Promise.all([...inDoubt].map(([id, command]) => site.send(random.pick(fleet.machines), command, id))),
    );
    return inDoubt.size === 0 ? null : `${inDoubt.size} commands get no result`;
  });
}

export async function expectShops(site: ReleasesSite, expected: Shop): Promise<void> {
  let shops: unknown[] = [];
  await site.expect('liveness', async () => {
    shops = [];
    for (const member of site.fleet.withRole('voter', 'learner'))
      shops.push(await site.ask(member, (replica) => replica.read((shop) => structuredClone(shop))));
    return (
      shops.find((shop) => shop instanceof Error)?.message ??
      (shops.length < site.setup.voters ? 'a voter is missing' : null)
    );
  });
  // The comparison of two maps ignores their order.
  const orderOf = (shop: unknown): string => [...(shop as Shop).sales.keys()].join();
  if (shops.every((shop) => isDeepStrictEqual(shop, expected) && orderOf(shop) === orderOf(expected))) return;
  throw new Violation(
    'equals-oracle',
    inspect({ expected, shops }, { depth: null, compact: true, breakLength: Infinity }),
  );
}
