/**
 * The store knows no locks. A lock or an election is a queue of keys `NAME/LEASE`, each held by that lease, in the order
 * of their creation. In a small store all keys are looked at; in a large one, those of the leases.
 */
import type { Client, KeyValue } from '@understudy/client';
import { escapeBytes, unescapeBytes } from '../keys/byte-escapes.js';
import { countKeys } from '../keys/listing.js';
import { accessOf, rangeOf, type Span, spanOfPrefix, within } from '../keys/spans.js';

const MAX_KEYS = 5000;
const MAX_LEASES = 300;
const MAX_LOCKS = 50;

export interface Lock {
  readonly name: string;
  /** The holder, then the waiters. */
  readonly queue: readonly KeyValue[];
}

export interface Locks {
  readonly locks: readonly Lock[];
  /** There may be others; a longer prefix finds them. */
  readonly isPartial: boolean;
}

type Held = Pick<KeyValue, 'key' | 'lease'>;

export async function findLocks(client: Client, prefix: string, signal: AbortSignal): Promise<Locks> {
  const { read } = accessOf((await client.auth.whoAmI({ signal })).permissions);
  const under = (name: string): Span[] => within(read, spanOfPrefix(unescapeBytes(name)));
  const keysIn = async (spans: Span[], keysOnly: boolean): Promise<KeyValue[]> => {
    const pages = spans.map((span) => client.range(rangeOf(span), { keysOnly, limit: MAX_KEYS, signal }));
    return (await Promise.all(pages)).flatMap(({ kvs }) => kvs);
  };
  const isSmall = (await countKeys(client, read, unescapeBytes(prefix), signal)) <= MAX_KEYS;
  const { held, isWhole } = isSmall
    ? { held: await keysIn(under(prefix), true), isWhole: true }
    : await leasedKeys(client, signal);
  const names = [...new Set(held.flatMap((kv) => lockNameOf(kv) ?? []))].filter((name) =>
    `${name}/`.startsWith(prefix),
  );
  const locks = names
    .sort()
    .slice(0, MAX_LOCKS)
    .map(async (name) => {
      const queue = (await keysIn(under(`${name}/`), false)).filter((kv) => lockNameOf(kv) === name);
      return { name, queue: queue.sort((a, b) => a.createRevision - b.createRevision) };
    });
  const found = (await Promise.all(locks)).filter(({ queue }) => queue.length > 0);
  return { locks: found, isPartial: !isWhole || names.length > MAX_LOCKS };
}

async function leasedKeys(client: Client, signal: AbortSignal): Promise<{ held: Held[]; isWhole: boolean }> {
  const { leases } = await client.lease.leases({ signal });
  const asked = leases.slice(0, MAX_LEASES).map(({ id }) => client.lease.timeToLive(id, { keys: true, signal }));
  const held = (await Promise.all(asked)).flatMap(({ id, keys }) => keys.map((key) => ({ key, lease: id })));
  return { held, isWhole: leases.length <= MAX_LEASES };
}

function lockNameOf({ key, lease }: Held): string | null {
  if (lease === 0n) return null;
  const spelt = escapeBytes(key);
  const slash = spelt.lastIndexOf('/');
  // etcd's client writes a negative id with its sign.
  const ids = [lease.toString(16), BigInt.asUintN(64, lease).toString(16)];
  return slash !== -1 && ids.includes(spelt.slice(slash + 1)) ? spelt.slice(0, slash) : null;
}
