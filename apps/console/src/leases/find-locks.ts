/**
 * The store knows no locks. A lock or an election is a queue of keys `NAME/LEASE`, each held by that lease, in the order
 * of their creation. In a small store all keys are looked at; in a large one, those of the leases.
 */
import type { Client, KeyValue } from '@understudy/client';
import { escapeBytes, unescapeBytes } from '../keys/byte-escapes.js';
import { countKeys } from '../keys/listing.js';
import { accessOf, covers, rangeOf, type Span, spanOfPrefix, within } from '../keys/spans.js';
import { listLeases, readLease } from './visible-leases.js';

const MAX_KEYS = 5000;
const MAX_LEASES = 300;
const MAX_LOCKS = 50;

export interface Lock {
  readonly name: string;
  /** Oldest first. The first holds the lock, unless there is a blocker. */
  readonly queue: readonly KeyValue[];
  /** An older key under `NAME/`, such as that of a nested lock. As in etcd, the whole queue waits for it. */
  readonly blocker: KeyValue | undefined;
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
    const pages = spans.map((span) =>
      client.range(rangeOf(span), { keysOnly, sortBy: 'create', order: 'ascend', limit: MAX_KEYS, signal }),
    );
    return (await Promise.all(pages)).flatMap(({ kvs }) => kvs);
  };
  const isSmall = (await countKeys(client, read, unescapeBytes(prefix), { signal })) <= MAX_KEYS;
  const { held, isWhole } = isSmall
    ? { held: await keysIn(under(prefix), true), isWhole: true }
    : await leasedKeys(client, signal);
  const names = [...new Set(held.flatMap((kv) => lockNameOf(kv) ?? []))].filter((name) =>
    covers([spanOfPrefix(unescapeBytes(prefix))], spanOfPrefix(unescapeBytes(`${name}/`))),
  );
  const locks = names
    .sort()
    .slice(0, MAX_LOCKS)
    .map(async (name) => {
      const keys = (await keysIn(under(`${name}/`), false)).sort((a, b) => a.createRevision - b.createRevision);
      const queue = keys.filter((kv) => lockNameOf(kv) === name);
      return { name, queue, blocker: keys[0]?.createRevision === queue[0]?.createRevision ? undefined : keys[0] };
    });
  const found = (await Promise.all(locks)).filter(({ queue }) => queue.length > 0);
  return { locks: found, isPartial: !isWhole || names.length > MAX_LOCKS };
}

async function leasedKeys(client: Client, signal: AbortSignal): Promise<{ held: Held[]; isWhole: boolean }> {
  const { ids, isPartial } = await listLeases(client, signal);
  const asked = ids.slice(0, MAX_LEASES).map((id) => readLease(client, id, signal));
  const held = (await Promise.all(asked)).flatMap(({ id, keys = [] }) => keys.map((key) => ({ key, lease: id })));
  return { held, isWhole: !isPartial && ids.length <= MAX_LEASES };
}

function lockNameOf({ key, lease }: Held): string | null {
  if (lease === 0n) return null;
  const spelt = escapeBytes(key);
  const slash = spelt.lastIndexOf('/');
  // etcd's client writes a negative id with its sign.
  const ids = [lease.toString(16), BigInt.asUintN(64, lease).toString(16)];
  return slash !== -1 && ids.includes(spelt.slice(slash + 1)) ? spelt.slice(0, slash) : null;
}
