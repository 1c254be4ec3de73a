/** The data that the requests meet: many small keys, skewed values, long keys, a long history, and a crowded lease. */
import { randomBytes } from 'node:crypto';
import { type Client, op } from '@understudy/client';

const OPS_PER_TXN = 128;
const TXN_BYTES = 1_200_000;
const WRITERS = 4;
const LEASES = 10_000;
const LEASE_TTL = 100_000;
const MARK = 'mark';

export const LARGE_VALUE = randomBytes(1_000_000);
/** The keys under `leased/` are attached to it. The other leases have the ids that follow. */
export const CROWDED_LEASE = 1n;
/** What the requests write has this prefix, and is deleted afterwards. */
export const SCRATCH = 'new/';

interface KeySet {
  readonly keys: number;
  readonly keyBytes?: number;
  readonly valueBytes: (at: number) => number;
  readonly lease?: bigint;
}

export const PREFIXES = ['small/', 'skewed/', 'medium/', 'long/', 'leased/'] as const;
export type Prefix = (typeof PREFIXES)[number];

export function keyOf(prefix: string, at: number, bytes = 0): Buffer {
  return Buffer.from(`${prefix}${String(at).padStart(10, '0')}`.padEnd(bytes, 'k'));
}

export function leaseOf(at: number): bigint {
  return CROWDED_LEASE + 1n + BigInt(at % LEASES);
}

export class Data {
  /** The result of `history`; null after a compaction. */
  #oldRevision: number | null = null;
  /** The revision after the last `restore`. */
  #revision = -1;
  readonly #client: Client;
  readonly #sets: Readonly<Record<Prefix, KeySet>>;

  constructor(client: Client, smallKeys: number) {
    this.#client = client;
    this.#sets = {
      'small/': { keys: smallKeys, valueBytes: () => 16 },
      'skewed/': { keys: 2000, valueBytes: (at) => (at % 20 === 0 ? LARGE_VALUE.length : 10) },
      'medium/': { keys: 10_000, valueBytes: () => 3000 },
      'long/': { keys: 100, keyBytes: 100_000, valueBytes: () => 1 },
      'leased/': { keys: 50_000, valueBytes: () => 16, lease: CROWDED_LEASE },
    };
  }

  /** Writes what is missing, and removes what the requests have added. */
  async restore(): Promise<void> {
    const client = this.#client;
    const { header } = await client.delete({ prefix: SCRATCH });
    if (header.revision === this.#revision && (await client.maintenance.alarms()).alarms.length === 0) return;
    // Deleted keys stay in memory until a compaction at a later revision, and a full store takes only deletions.
    await client.compact((await client.delete(MARK)).header.revision, { physical: true });
    await client.maintenance.disarm();
    await this.#restoreLeases();
    for (const prefix of PREFIXES) {
      const { count } = await client.range({ prefix }, { countOnly: true });
      if (count < this.#sets[prefix].keys) await this.#write(prefix);
    }
    this.#oldRevision = null;
    this.#revision = (await client.put(MARK, '')).header.revision;
  }

  /** Resolves with a revision that has all sets, and after which each key under `skewed/` has changed. */
  async history(): Promise<number> {
    if (this.#oldRevision === null) {
      this.#oldRevision = this.#revision;
      await this.#write('skewed/');
      this.#revision = (await this.#client.range(MARK)).header.revision;
    }
    return this.#oldRevision;
  }

  async #restoreLeases(): Promise<void> {
    const { lease } = this.#client;
    const wanted = new Set([CROWDED_LEASE, ...Array.from({ length: LEASES }, (_, at) => leaseOf(at))]);
    const present = new Set((await lease.leases()).leases.map(({ id }) => id));
    await inParallel([...present.difference(wanted)], 500, (id) => lease.revoke(id));
    await inParallel([...wanted.difference(present)], 500, (id) => lease.grant(LEASE_TTL, { id }));
  }

  async #write(prefix: Prefix): Promise<void> {
    const { keys, keyBytes, valueBytes, lease = 0n } = this.#sets[prefix];
    const batches: number[][] = [[]];
    for (let at = 0, bytes = 0; at < keys; at++) {
      bytes += valueBytes(at) + (keyBytes ?? 0);
      if (bytes > TXN_BYTES || batches.at(-1)?.length === OPS_PER_TXN) {
        batches.push([]);
        bytes = valueBytes(at) + (keyBytes ?? 0);
      }
      batches.at(-1)?.push(at);
    }
    const put = (at: number) => op.put(keyOf(prefix, at, keyBytes), LARGE_VALUE.subarray(0, valueBytes(at)), { lease });
    await inParallel(batches, WRITERS, (batch) => this.#client.txn({ success: batch.map(put) }));
  }
}

export async function inParallel<Item>(
  items: readonly Item[],
  width: number,
  work: (item: Item) => Promise<unknown>,
): Promise<void> {
  const left = items.values();
  const worker = async (): Promise<void> => {
    for (const item of left) await work(item);
  };
  await Promise.all(Array.from({ length: width }, worker));
}
