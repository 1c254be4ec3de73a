// The keys under a prefix, and what is built on keys: watches, locks and elections. A client is the keyspace of all
// keys. `namespace` returns the keyspace of a prefix, whose keys are given without the prefix.
import { KVService, type RequestOp } from '@understudy/protocol';
import { callable } from '../contracts/arguments.js';
import { NO_OPTIONS, optionsOf, WRITE_OPTIONS, type WriteOptions } from '../contracts/call-options.js';
import type { ClientError } from '../contracts/client-error.js';
import { withCode } from '../contracts/cluster-change.js';
import { KeyPrefix, prefixes } from '../kv/key-prefix.js';
import { type Bytes, type KeyRange, toBytes } from '../kv/key-range.js';
import type { KeyValue } from '../kv/key-value.js';
import { deleteRequest, putRequest, rangeRequest } from '../kv/kv-requests.js';
import {
  type DeleteResult,
  deleteResult,
  type GetResult,
  getResult,
  type PutResult,
  putResult,
  type RangeResult,
  rangeResult,
  type TxnResult,
  txnResult,
} from '../kv/kv-results.js';
import { readPages } from '../kv/pages.js';
import { TxnBuilder, type TxnSpec, txnRequest } from '../kv/txn.js';
import type { TxnResultOf } from '../kv/txn-types.js';
import type { Leases } from '../leases/leases.js';
import { LockLeases } from '../leases/lock-leases.js';
import { joinBytes } from '../runtime/bytes.js';
import { LiveView, type LiveViewDeps, type ViewOptions } from '../watch/live-view.js';
import type { WatchStreamDeps } from '../watch/watch-stream.js';
import { Watcher, type WatchOptions } from '../watch/watcher.js';
import type { UpdateOptions } from './conflicts.js';
import { Elections } from './election.js';
import type { Guard } from './guard.js';
import { DELETE, type GuardedWrites, PUT, TXN } from './guarded-writes.js';
import {
  DELETE_OPTIONS,
  type DeleteOptions,
  type GetOptions,
  PUT_OPTIONS,
  type PutOptions,
  RANGE_OPTIONS,
  type RangeOptions,
  SCAN_OPTIONS,
  type ScanOptions,
} from './key-options.js';
import { Lock } from './lock.js';
import type { OwnershipDeps } from './ownership.js';
import { type OwnershipOptions, QueueEntry } from './queue-entry.js';
import { type RegisterOptions, Registration } from './registration.js';
import { type Transaction, transact } from './transact.js';
import { type Updater, update } from './update.js';

export interface KeyspaceDeps extends WatchStreamDeps {
  readonly lease: Leases;
  readonly writes: GuardedWrites;
  /** All watchers that are still running. */
  readonly watchers: Set<Watcher>;
}

const { methods } = KVService;
const PAGE_KEYS = 1000;

/** The keys under a prefix, with their watches, locks and elections. */
export class Keyspace {
  /** The lease API. Leases are shared by all keyspaces. */
  readonly lease: Leases;
  /** Elections under this prefix. */
  readonly election: Elections;
  private readonly deps: KeyspaceDeps;
  private readonly prefix: KeyPrefix;
  // set in the keyspace through which a lock or a leadership writes
  private readonly guard: Guard | undefined;

  /** Not for applications: a `Client` creates the instances. */
  constructor(deps: KeyspaceDeps, prefix: Uint8Array, guard?: Guard) {
    this.deps = deps;
    this.guard = guard;
    this.prefix = new KeyPrefix(prefix);
    prefixes.set(this, prefix);
    this.lease = deps.lease;
    this.election = new Elections(this, (entry) => this.ownershipOf(entry));
  }

  /**
   * Aborted when the endpoints lead to another cluster, or its revision has gone back; the reason is a `ClientError` with
   * `clusterChange`. Afterwards this is a new signal. Pass it to a call that depends on an earlier read.
   */
  get clusterSignal(): AbortSignal {
    return this.deps.pool.identity.signal;
  }

  /**
   * Returns a signal that is aborted when a lock or leadership that guards the calling code has ended, so that its writes
   * are refused. A lock's confirmed release does not abort it. The reason is a `ClientError` with `lostHold`.
   */
  holdSignal(): AbortSignal {
    return this.deps.writes.holdSignal();
  }

  /** Returns a keyspace that adds `prefix` to all keys: with the prefix `app/`, its key `x` is stored as `app/x`. */
  namespace(prefix: Bytes): Keyspace {
    return new Keyspace(this.deps, joinBytes(this.prefix.bytes, toBytes(prefix, 'prefix')));
  }

  /** Stores a value. @throws ClientError; `outcome` tells whether it may have been stored */
  async put(key: Bytes, value: Bytes, options: PutOptions = NO_OPTIONS): Promise<PutResult> {
    const { prefix } = this;
    const request = prefix.addTo(putRequest(key, value, optionsOf(options, PUT_OPTIONS)));
    const finish = (answer: Parameters<typeof putResult>[0]): PutResult => putResult(prefix.takeOffPut(answer));
    return await this.deps.writes.send(PUT, request, options, finish, this.guard);
  }

  /** Reads one key. */
  async get(key: Bytes, options: GetOptions = NO_OPTIONS): Promise<GetResult> {
    return await this.read(toBytes(key), options, getResult);
  }

  /** Reads all keys with a prefix; an empty one means every key. */
  getAll(prefix: Bytes, options: RangeOptions = NO_OPTIONS): Promise<RangeResult> {
    return this.read({ prefix }, options, rangeResult);
  }

  /** Reads a range of keys in one answer. Use `scan` for large ranges. */
  range(keys: Bytes | KeyRange, options: RangeOptions = NO_OPTIONS): Promise<RangeResult> {
    return this.read(keys, options, rangeResult);
  }

  private async read<R>(
    keys: Bytes | KeyRange,
    options: RangeOptions,
    result: (answer: Parameters<typeof rangeResult>[0]) => R,
  ): Promise<R> {
    const { prefix } = this;
    const request = prefix.addToRange(rangeRequest(keys, optionsOf(options, RANGE_OPTIONS)));
    const finish = (answer: Parameters<typeof rangeResult>[0]): R => result(prefix.takeOffRange(answer));
    // Any voter answers a serializable read from its own state.
    return await this.deps.dispatcher.call(methods.range, request, options, finish, !request.serializable, 'read');
  }

  /**
   * Yields every key of a range in order, all at the same revision; for ranges that are too large for one answer.
   * @throws ClientError OUT_OF_RANGE if that revision is compacted before the end, or the cluster changes
   */
  async *scan(keys: Bytes | KeyRange, options: ScanOptions = NO_OPTIONS): AsyncGenerator<KeyValue, void, undefined> {
    const { pageKeys = PAGE_KEYS, ...rest } = optionsOf(options, SCAN_OPTIONS);
    let history: AbortSignal | undefined;
    for await (const kv of readPages(this, keys, { ...rest, pageKeys })) {
      history ??= this.clusterSignal;
      if (history.aborted) break;
      yield kv;
    }
    if (history?.aborted === true) throw withCode('OUT_OF_RANGE', history.reason);
  }

  /** Deletes one key, or a range of them. */
  async delete(keys: Bytes | KeyRange, options: DeleteOptions = NO_OPTIONS): Promise<DeleteResult> {
    const { prefix } = this;
    const request = prefix.addToRange(deleteRequest(keys, optionsOf(options, DELETE_OPTIONS)));
    const finish = (answer: Parameters<typeof deleteResult>[0]): DeleteResult =>
      deleteResult(prefix.takeOffDelete(answer));
    return await this.deps.writes.send(DELETE, request, options, finish, this.guard);
  }

  /** Executes a transaction; without an argument, returns a builder. */
  txn(): TxnBuilder<[], []>;
  txn<const S extends readonly RequestOp[] = [], const F extends readonly RequestOp[] = []>(
    txn: TxnSpec<S, F>,
    options?: WriteOptions,
  ): Promise<TxnResultOf<S, F>>;
  txn(txn?: TxnSpec, options?: WriteOptions): TxnBuilder<[], []> | Promise<TxnResult> {
    if (txn === undefined) return new TxnBuilder((built, given) => this.carryOut(built, given ?? NO_OPTIONS));
    return this.carryOut(txn, options ?? NO_OPTIONS);
  }

  private async carryOut(txn: TxnSpec, options: WriteOptions): Promise<TxnResult> {
    const { prefix } = this;
    const request = prefix.addToTxn(txnRequest(txn));
    const finish = (answer: Parameters<typeof txnResult>[0]): TxnResult => txnResult(prefix.takeOffTxn(answer));
    return await this.deps.writes.send(TXN, request, optionsOf(options, WRITE_OPTIONS), finish, this.guard);
  }

  /**
   * Atomically replaces the key's value by the result of `change`, and resolves with the updated key. After a conflict
   * with another writer, `change` is called again, so it must have no side effects. The key keeps its lease.
   * @throws ClientError, with `outcome: 'unknown'` if the change may have been applied (once); or what `change` throws
   */
  update(key: Bytes, change: Updater, options: UpdateOptions = {}): Promise<KeyValue | undefined> {
    return update(this, key, change, options);
  }

  /**
   * Calls `work`, whose reads all see one revision, and then stores its writes together. If another writer has changed a
   * key that it has read, `work` is called again, so it must have no side effects. Resolves with its result.
   * @throws ClientError, with `outcome: 'unknown'` if the writes may have been applied (once); or what `work` throws
   */
  transact<T>(work: (transaction: Transaction) => T, options: UpdateOptions = {}): Promise<Awaited<T>> {
    return transact(this, work, options);
  }

  /**
   * Stores a key that exists while this process runs, and resolves when it is stored. After a lost lease or a delete, it
   * is stored again.
   * @throws ClientError if the first attempt fails; nothing continues then
   */
  register(key: Bytes, value: Bytes, options: RegisterOptions = {}): Promise<Registration> {
    return Registration.open(this, key, value, options);
  }

  /** Reads a key or a range, and keeps it up to date in memory. @throws ClientError if the first read fails */
  view(keys: Bytes | KeyRange, options: ViewOptions = {}): Promise<LiveView> {
    const { deps, prefix } = this;
    const { closed } = LockLeases.of(this.lease);
    const inScope = deps.writes.scopes.capture();
    const watch: LiveViewDeps['watch'] = (from, listener) => {
      const onConnection = (isConnected: boolean): void => inScope(() => listener(isConnected));
      return new Watcher({ ...deps, prefix, onConnection, onEnd: () => {} }, keys, from);
    };
    return LiveView.open({ keyspace: this, watch, closed, timeoutMs: deps.options.timeoutMs }, keys, options);
  }

  /** Watches keys from now on, or from `startRevision`. Iterate over the watcher to get the events. */
  watch(keys: Bytes | KeyRange, options: WatchOptions = {}): Watcher {
    const { watchers } = this.deps;
    const onEnd = (ended: Watcher): void => void watchers.delete(ended);
    const watcher = new Watcher({ ...this.deps, prefix: this.prefix, onEnd }, keys, options);
    watchers.add(watcher);
    return watcher;
  }

  /**
   * Waits for the lock of this name, and resolves when it is held. Its lease is kept alive until `release`.
   * @throws ClientError CANCELLED by the signal; NOT_FOUND if the lease ended during the wait, because the cluster
   * could not be reached for that long. In both cases this client has left the queue and may ask again.
   * FAILED_PRECONDITION if a key under `name/` has no lease.
   */
  async lock(name: string, options: OwnershipOptions = {}): Promise<Lock> {
    return new Lock(this.ownershipOf(await QueueEntry.take(this, name, options)));
  }

  /**
   * Waits for the lock, and calls `work` once, as `Lock.run` does. If the lock's own lease ends during the wait, it joins
   * the queue again. Locks are not reentrant.
   * @throws ClientError like `lock`; or what `work` throws
   */
  async withLock<T>(name: string, work: (lock: Lock) => T, options: OwnershipOptions = {}): Promise<Awaited<T>> {
    callable('work', work);
    for (;;) {
      const lock = await this.lock(name, options).catch((error: ClientError) => {
        if (error.code !== 'NOT_FOUND' || !error.retryable) throw error;
        return undefined;
      });
      if (lock !== undefined) return await lock.run(work);
    }
  }

  /** Like `lock`, but does not wait: undefined if another client holds the lock or waits for it. */
  async tryLock(name: string, options: OwnershipOptions = {}): Promise<Lock | undefined> {
    const entry = await QueueEntry.takeIfFree(this, name, options);
    return entry === undefined ? undefined : new Lock(this.ownershipOf(entry));
  }

  private ownershipOf(entry: QueueEntry): OwnershipDeps {
    const { deps, prefix } = this;
    return { entry, writes: deps.writes, keys: new Keyspace(deps, prefix.bytes, entry.guard) };
  }
}
