/**
 * Load as Kubernetes makes it: conditional updates, paged lists, watches with previous values, and compactions. Each
 * value follows from its key and version, so every answer can be checked.
 */
import { createHash } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, type ClientError, compare, type KeyValue, op } from '@understudy/client';
import { seededRandom } from '@understudy/testbed';

export const VALUE_BYTES = 4096;
const PREFIX = '/registry/pods/';
const PAGE_KEYS = 500;
const POOL = createHash('shake128', { outputLength: 1 << 20 })
  .update('values')
  .digest();

const keyOf = (n: number): string => `${PREFIX}${String(n).padStart(7, '0')}`;
const numberOf = (kv: KeyValue): number => Number(kv.keyText().slice(PREFIX.length));

function contentOf(n: number, version: number): Buffer {
  const at = (n * 7919 + version * 104_729) % (POOL.length - VALUE_BYTES);
  return POOL.subarray(at, at + VALUE_BYTES);
}

export class Workload {
  readonly wrong: string[] = [];
  readonly counts = { updates: 0, listedKeys: 0, events: 0, compactions: 0, longestUpdateMs: 0 };
  /** Calls that failed even after the client's retries, by code. */
  readonly failures: Record<string, number> = {};
  /** The last acknowledged version of each key. */
  readonly #versions: Uint32Array;
  readonly #random = seededRandom();
  #revision = 0;

  constructor(readonly keys: number) {
    this.#versions = new Uint32Array(keys).fill(1);
  }

  async fill(client: Client): Promise<void> {
    for (let first = 0; first < this.keys; first += 100) {
      const numbers = Array.from({ length: Math.min(100, this.keys - first) }, (_, offset) => first + offset);
      const success = numbers.map((n) => op.put(keyOf(n), contentOf(n, 1)));
      const txn = { compare: [compare.version(keyOf(first), '=', 0)], success };
      this.#revision = (await client.txn(txn, { retry: 'at-least-once' })).header.revision;
    }
  }

  /** `each` has a client for every member, which asks no other. */
  async run(client: Client, each: readonly Client[], signal: AbortSignal): Promise<void> {
    const revisions: number[] = [];
    const compact = async (): Promise<void> => {
      const revision = revisions.push(this.#revision) > 3 ? revisions.shift() : undefined;
      if (revision === undefined) return;
      await client.compact(revision);
      this.counts.compactions += 1;
    };
    await Promise.all([
      ...Array.from({ length: 24 }, () => this.#repeat(15, signal, () => this.#update(client))),
      ...each.map((own) => this.#repeat(500, signal, () => this.#list(own, this.#anyKey()))),
      ...each.map((own) => this.#repeat(100, signal, () => this.#watch(own, signal))),
      this.#repeat(10_000, signal, compact),
    ]);
  }

  /** Adds to `wrong` every key that is missing, or older than its acknowledged version. */
  async checkAll(client: Client): Promise<void> {
    for (let first = 0; first < this.keys; first += PAGE_KEYS) await this.#list(client, first);
  }

  async #update(client: Client): Promise<void> {
    const n = this.#anyKey();
    const version = this.#versions[n] as number;
    const beganMs = performance.now();
    const result = await client.txn(
      {
        compare: [compare.version(keyOf(n), '=', version)],
        success: [op.put(keyOf(n), contentOf(n, version + 1))],
        failure: [op.get(keyOf(n))],
      },
      { retry: 'at-least-once' },
    );
    const found = result.succeeded ? undefined : result.responses[0].result.kvs[0];
    if (!result.succeeded) this.#check(found, n, version + 1);
    this.#versions[n] = Math.max(this.#versions[n] as number, found?.version ?? version + 1);
    this.#revision = Math.max(this.#revision, result.header.revision);
    this.counts.updates += 1;
    this.counts.longestUpdateMs = Math.max(this.counts.longestUpdateMs, Math.round(performance.now() - beganMs));
  }

  async #list(client: Client, first: number): Promise<void> {
    const acknowledged = this.#versions.slice(first, first + PAGE_KEYS);
    const { kvs } = await client.range({ from: keyOf(first), to: keyOf(this.keys) }, { limit: PAGE_KEYS });
    for (const [offset, version] of acknowledged.entries()) this.#check(kvs[offset], first + offset, version);
    this.counts.listedKeys += kvs.length;
  }

  /** Each revision after the fill has one event. */
  async #watch(client: Client, signal: AbortSignal): Promise<void> {
    let next = this.#revision + 1;
    for await (const { kv, prevKv } of client.watch(
      { prefix: PREFIX },
      { startRevision: next, prevKv: true, signal },
    )) {
      if (kv.modRevision !== next) this.wrong.push(`a watch got revision ${kv.modRevision} in place of ${next}`);
      next = kv.modRevision + 1;
      this.#check(kv, numberOf(kv), 2);
      if (prevKv !== undefined) this.#check(prevKv, numberOf(kv), kv.version - 1);
      this.counts.events += 1;
    }
  }

  #check(kv: KeyValue | undefined, n: number, leastVersion: number): void {
    if (kv === undefined || numberOf(kv) !== n) this.wrong.push(`key ${n} is missing`);
    else if (kv.version < leastVersion) this.wrong.push(`key ${n} has version ${kv.version}, not ${leastVersion}`);
    else if (!contentOf(n, kv.version).equals(kv.value)) this.wrong.push(`key ${n} has a wrong value`);
  }

  #anyKey(): number {
    return Math.floor(this.#random() * this.keys);
  }

  async #repeat(pauseMs: number, signal: AbortSignal, work: () => Promise<void>): Promise<void> {
    while (!signal.aborted) {
      await work().catch(({ code }: ClientError) => {
        if (!signal.aborted) this.failures[code] = (this.failures[code] ?? 0) + 1;
      });
      await delay(pauseMs);
    }
  }
}
