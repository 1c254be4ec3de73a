// An optimistic transaction over several keys. Its reads see one revision, its writes are collected, and they are stored
// together if no key that was read has changed. That makes it serializable.
import type { RequestOp } from '@understudy/protocol';
import { callable, known, leaseId, type Names } from '../contracts/arguments.js';
import { type ClientError, invalidArgument } from '../contracts/client-error.js';
import { type Bytes, copyBytes } from '../kv/key-range.js';
import { KeyValue } from '../kv/key-value.js';
import type { PutFields } from '../kv/kv-requests.js';
import type { GetResult } from '../kv/kv-results.js';
import { compare, op } from '../kv/txn.js';
import { binaryText } from '../runtime/bytes.js';
import { type CheckedOptions, CONFLICT, checkOptions, retryConflicts, type UpdateOptions } from './conflicts.js';
import type { Keys } from './keys.js';
import { swap } from './swap.js';

/** What the callback of `transact` reads and writes through. It is valid until that callback has settled. */
export interface Transaction {
  /**
   * Reads a key; undefined if it does not exist. All reads see the same revision, and the transaction's own writes. A key
   * that it has put has 0 as its version and revisions.
   */
  get(key: Bytes): Promise<KeyValue | undefined>;
  /** Stores a value at the commit. As with a plain put, the key has no lease unless one is given. */
  put(key: Bytes, value: Bytes, options?: Pick<PutFields, 'lease'>): void;
  /** Deletes one key at the commit. */
  delete(key: Bytes): void;
}

interface KeyState {
  readonly key: Uint8Array;
  /** Undefined if the key is missing. */
  readonly kv: KeyValue | undefined;
}

const PUT_OPTIONS: Names<Pick<PutFields, 'lease'>> = { lease: true };

export async function transact<T>(
  keyspace: Keys,
  work: (transaction: Transaction) => T,
  givenOptions: UpdateOptions,
): Promise<Awaited<T>> {
  const options = checkOptions(givenOptions);
  callable('work', work);
  return await retryConflicts(keyspace, options, () => new Attempt(keyspace, options).run(work));
}

class Attempt implements Transaction {
  private readonly keyspace: Keys;
  private readonly options: CheckedOptions;
  private readonly history: AbortSignal;
  // by key; `seen` has the answers of `reads`
  private readonly reads = new Map<string, Promise<GetResult>>();
  private readonly seen: KeyState[] = [];
  private readonly writes = new Map<string, KeyState>();
  // the first read, whose revision is that of all others
  private first: Promise<GetResult> | undefined = undefined;
  // set if that revision can no longer be read
  private isCompacted = false;
  // the calls of `get` that have not settled
  private readonly pending = new Set<Promise<unknown>>();
  // Set when the callback has settled with nothing pending. Otherwise nothing is committed, so late writes do no harm,
  // and refusing them would only reject promises that nobody awaits.
  private isOver = false;

  constructor(keyspace: Keys, options: CheckedOptions) {
    this.keyspace = keyspace;
    this.options = options;
    this.history = keyspace.clusterSignal;
  }

  get(key: Bytes): Promise<KeyValue | undefined> {
    const found = this.lookUp(key);
    const forget = (): void => void this.pending.delete(found);
    this.pending.add(found);
    found.then(forget, forget);
    return found;
  }

  put(givenKey: Bytes, givenValue: Bytes, options: Pick<PutFields, 'lease'> = {}): void {
    const key = this.checkKey(givenKey);
    const value = copyBytes(givenValue, 'value');
    const lease = leaseId(known(options, PUT_OPTIONS).lease ?? 0n);
    const kv = new KeyValue({ key, value, lease, createRevision: 0, modRevision: 0, version: 0 });
    this.writes.set(binaryText(key), { key, kv });
  }

  delete(givenKey: Bytes): void {
    const key = this.checkKey(givenKey);
    this.writes.set(binaryText(key), { key, kv: undefined });
  }

  async run<T>(work: (transaction: Transaction) => T): Promise<Awaited<T> | typeof CONFLICT> {
    let result: Awaited<T>;
    try {
      result = await work(this);
    } catch (error) {
      if (this.isStale) return CONFLICT;
      throw error;
    } finally {
      this.isOver = this.pending.size === 0;
    }
    if (this.isStale) return CONFLICT;
    if (!this.isOver) {
      // The caller may close the client next, which would reject these reads.
      await Promise.allSettled(this.pending);
      throw invalidArgument(
        'the callback of transact ended before one of its reads, so nothing was stored: await each tx.get',
      );
    }
    // Reads of one revision need no further check.
    return this.writes.size > 0 && (await this.commit()) === CONFLICT ? CONFLICT : result;
  }

  private get isStale(): boolean {
    return this.isCompacted || this.history.aborted;
  }

  private checkKey(key: Bytes): Uint8Array {
    if (this.isOver) throw invalidArgument('the transaction has ended: its callback must await all that uses it');
    return copyBytes(key, 'key');
  }

  private async lookUp(givenKey: Bytes): Promise<KeyValue | undefined> {
    const key = this.checkKey(givenKey);
    // An own write is awaited too, so that a callback that does not wait for it ends first.
    return (await (this.writes.get(binaryText(key)) ?? this.read(key))).kv;
  }

  private read(key: Uint8Array): Promise<GetResult> {
    const name = binaryText(key);
    const read = this.reads.get(name) ?? this.fetch(key);
    this.reads.set(name, read);
    this.first ??= read;
    return read;
  }

  private async fetch(key: Uint8Array): Promise<GetResult> {
    const revision = this.first && (await this.first).header.revision;
    try {
      const result = await this.keyspace.get(key, { revision, signal: this.options.signal });
      this.seen.push({ key, kv: result.kv });
      return result;
    } catch (error) {
      this.isCompacted ||= (error as ClientError).code === 'OUT_OF_RANGE';
      throw error;
    }
  }

  private async commit(): Promise<number | typeof CONFLICT> {
    const { markerKey } = this.options;
    const unchanged = this.seen.map(({ key, kv }) => compare.modRevision(key, '=', kv?.modRevision ?? 0));
    const writes = [...this.writes.values()].map(
      ({ key, kv }): RequestOp => (kv === undefined ? op.delete(key) : op.put(key, kv.value, { lease: kv.lease })),
    );
    let readAt = 0;
    if (markerKey !== undefined) {
      if (this.writes.has(binaryText(markerKey))) throw invalidArgument('markerKey is a key that the callback writes');
      readAt = (await (this.first ?? this.read(markerKey))).header.revision;
    }
    return await swap(this.keyspace, { unchanged, writes, readAt, history: this.history }, this.options);
  }
}
