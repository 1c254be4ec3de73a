// What a held lock and a leadership have in common: the first place in a queue, and writes that depend on it.
import type { RequestOp } from '@understudy/protocol';
import { callable } from '../contracts/arguments.js';
import type { WriteOptions } from '../contracts/call-options.js';
import type { Bytes, KeyRange } from '../kv/key-range.js';
import type { KeyValue } from '../kv/key-value.js';
import type { DeleteResult, GetResult, PutResult, TxnResult } from '../kv/kv-results.js';
import type { TxnBuilder, TxnSpec } from '../kv/txn.js';
import type { TxnResultOf } from '../kv/txn-types.js';
import type { UpdateOptions } from './conflicts.js';
import type { GuardedWrites } from './guarded-writes.js';
import type { DeleteOptions, GetOptions, PutOptions } from './key-options.js';
import type { QueueEntry } from './queue-entry.js';
import type { Transaction } from './transact.js';
import type { Updater } from './update.js';

export interface OwnershipDeps {
  readonly entry: QueueEntry;
  readonly writes: GuardedWrites;
  /** The keyspace of the entry, with the entry's guard on every write. */
  readonly keys: Pick<Ownership, 'get' | 'put' | 'delete' | 'txn' | 'update' | 'transact'>;
}

export abstract class Ownership implements AsyncDisposable {
  protected readonly entry: QueueEntry;
  private readonly deps: OwnershipDeps;

  /** Not for applications: a `Client` creates the instances. */
  constructor(deps: OwnershipDeps) {
    this.entry = deps.entry;
    this.deps = deps;
  }

  /** The owner's key, which exists as long as the lock or leadership is held. */
  get key(): string {
    return this.entry.key;
  }

  get lease(): bigint {
    return this.entry.lease;
  }

  /** A number that is greater than that of every earlier owner, so that other systems can reject a stale one. */
  get fencingToken(): number {
    return this.entry.createRevision;
  }

  /**
   * About the request that joined the queue: the Raft term of its answer, and whether it was retried. If it was, the
   * first attempt may still arrive and create the key again, so revoke a lease that you provided after the release.
   */
  get request(): { readonly raftTerm: number; readonly repeated: boolean } {
    return this.entry.request;
  }

  /** Aborted when the lock or leadership is lost: pass it to work that must stop then. */
  get lostSignal(): AbortSignal {
    return this.entry.lostSignal;
  }

  /**
   * False if the lock or leadership may be lost, or was given up. It looks at the clock, so it is right also after the
   * process was blocked or paused.
   */
  held(): boolean {
    return this.entry.isHeld;
  }

  /** Reads a key of the keyspace in which the lock or leadership was taken. */
  get(key: Bytes, options?: GetOptions): Promise<GetResult> {
    return this.deps.keys.get(key, options);
  }

  /**
   * Like `put` of that keyspace, but it takes effect only while the lock or leadership stands.
   * @throws ClientError FAILED_PRECONDITION with `lostHold` if it no longer stands
   */
  put(key: Bytes, value: Bytes, options?: PutOptions): Promise<PutResult> {
    return this.deps.keys.put(key, value, options);
  }

  /** Deletes one key or a range, guarded as `put` is. */
  delete(keys: Bytes | KeyRange, options?: DeleteOptions): Promise<DeleteResult> {
    return this.deps.keys.delete(keys, options);
  }

  /** Executes a transaction, both of whose branches are guarded as `put` is; without an argument, returns a builder. */
  txn(): TxnBuilder<[], []>;
  txn<const S extends readonly RequestOp[] = [], const F extends readonly RequestOp[] = []>(
    txn: TxnSpec<S, F>,
    options?: WriteOptions,
  ): Promise<TxnResultOf<S, F>>;
  txn(txn?: TxnSpec, options?: WriteOptions): TxnBuilder<[], []> | Promise<TxnResult> {
    return txn === undefined ? this.deps.keys.txn() : this.deps.keys.txn(txn, options);
  }

  /** An atomic read-modify-write of one key, guarded as `put` is. */
  update(key: Bytes, change: Updater, options?: UpdateOptions): Promise<KeyValue | undefined> {
    return this.deps.keys.update(key, change, options);
  }

  /** An optimistic transaction over several keys, guarded as `put` is. */
  transact<T>(work: (transaction: Transaction) => T, options?: UpdateOptions): Promise<Awaited<T>> {
    return this.deps.keys.transact(work, options);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.entry.leave();
  }

  /** Calls `work` in a scope that guards the client's writes, and leaves the queue when that has settled. */
  protected async runGuarded<T>(work: (owner: this) => T, endsWithRelease: boolean): Promise<Awaited<T>> {
    callable('work', work);
    const { entry, writes } = this.deps;
    // An earlier release frees nothing that begins after it.
    const inScope = writes.openScope(entry.guard, endsWithRelease && entry.isHeld);
    return await entry.use(() => work(this), inScope);
  }
}
