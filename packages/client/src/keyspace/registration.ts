// A key that exists while this process runs, as in service discovery. It has a lease, and is stored again if the lease or
// the key is lost. The background work never overwrites a key that another writer has taken over.
import { backoffMs, type LinkedSignal, linkSignals, onAbort, sleep } from '@understudy/waiting';
import { EventEmitter } from 'events';
import { checkSignal, flag, known, type Names } from '../contracts/arguments.js';
import type { WriteOptions } from '../contracts/call-options.js';
import { ClientError, withOutcome } from '../contracts/client-error.js';
import { type Bytes, copyBytes } from '../kv/key-range.js';
import type { KeyValue } from '../kv/key-value.js';
import { compare, op, type TxnSpec } from '../kv/txn.js';
import type { LeaseKeeper } from '../leases/lease-keeper.js';
import { LockLeases, RELEASE_MS } from '../leases/lock-leases.js';
import { compareBytes, decodeText } from '../runtime/bytes.js';
import { emitEvent } from '../runtime/emit-event.js';
import type { Keys } from './keys.js';
import { Slots } from './slots.js';

export interface RegisterOptions extends Pick<WriteOptions, 'unguarded'> {
  /** The TTL of the lease in seconds: how long the key outlasts a crash of this process. Default 10. */
  readonly ttl?: number | undefined;
  /** Ends the call, and later closes the registration. */
  readonly signal?: AbortSignal | undefined;
}

export interface RegistrationEvents {
  /** The key is gone, may be gone, or is another writer's. */
  lost: [error: ClientError];
  /** The key is stored again after a loss. */
  restored: [];
  /** The registration has closed itself, since the lock or leadership under which it was made no longer stands. */
  ended: [error: ClientError];
}

const REGISTER_OPTIONS: Names<RegisterOptions> = { ttl: true, signal: true, unguarded: true };
const DEFAULT_TTL = 10;
const BACKOFF = { baseMs: 100, maxMs: 2000 };

/** The writes of one registration take turns, so that an older value does not overtake a newer one. */
const turns = new Slots(1);

/** Keeps one key stored under a lease, until it is closed. */
export class Registration extends EventEmitter<RegistrationEvents> implements AsyncDisposable {
  private readonly keyspace: Keys;
  private readonly key: Uint8Array;
  private readonly options: RegisterOptions;
  private readonly stop: LinkedSignal;
  private value: Uint8Array;
  // that of the newest lease; undefined before the first grant, and after `close`
  private keeper: LeaseKeeper | undefined = undefined;
  // the lease with which the key was last seen as this registration's
  private storedLease: bigint | undefined = undefined;
  private isStored = false;
  private lastError: ClientError | undefined = undefined;
  // why the registration has closed itself
  private endError: ClientError | undefined = undefined;
  private closing: Promise<void> | undefined = undefined;

  private constructor(keyspace: Keys, key: Uint8Array, value: Uint8Array, options: RegisterOptions) {
    super();
    this.keyspace = keyspace;
    this.key = key;
    this.value = value;
    this.options = options;
    const leases = LockLeases.of(keyspace.lease);
    this.stop = linkSignals(options.signal, leases.closed);
    onAbort(this.stop.signal, () => {
      if (leases.closed.aborted) leases.releaseAtClose(() => this.close());
      else void this.close();
    });
  }

  /** Not for applications: use `Client.register`. */
  static async open(keyspace: Keys, key: Bytes, value: Bytes, options: RegisterOptions): Promise<Registration> {
    checkSignal(known(options, REGISTER_OPTIONS).signal);
    flag('unguarded', options.unguarded);
    const registration = new Registration(keyspace, copyBytes(key, 'key'), copyBytes(value, 'value'), options);
    try {
      await registration.set(value);
    } catch (error) {
      await registration.close();
      throw error;
    }
    void registration.run();
    return registration;
  }

  /** Whether the key is stored, as far as this process knows. It looks at the clock, so it is right after a pause. */
  get registered(): boolean {
    return this.isStored && this.hasLease;
  }

  /** The last failure since the key was stored, such as a missing permission. */
  get error(): ClientError | undefined {
    return this.lastError;
  }

  /** Stores another value, also over that of another writer. @throws ClientError; the former value is kept then */
  async set(value: Bytes): Promise<void> {
    const copy = copyBytes(value, 'value');
    await this.inTurn(async () => {
      await this.store(copy, []);
      this.value = copy;
    }).catch((error: ClientError) => {
      throw this.endError === undefined ? error : withOutcome(this.endError, error.outcome);
    });
  }

  /** Deletes the key, unless another writer has taken it over. If the cluster cannot be reached, the key expires. */
  close(): Promise<void> {
    const { keeper } = this;
    this.keeper = undefined;
    this.closing ??= keeper === undefined ? Promise.resolve() : this.revoke(keeper);
    this.stop.abort();
    this.stop.unlink();
    return this.closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private get hasLease(): boolean {
    return this.keeper?.lostSignal.aborted === false;
  }

  private async revoke(keeper: LeaseKeeper): Promise<void> {
    // In another cluster, the same id may be that of another lease.
    const isForeign = (keeper.lostSignal.reason as ClientError | undefined)?.clusterChange !== undefined;
    const options = { retry: 'at-least-once', timeoutMs: RELEASE_MS } as const;
    await Promise.allSettled([keeper.close(), isForeign || this.keyspace.lease.revoke(keeper.id, options)]);
  }

  private async run(): Promise<void> {
    const { signal } = this.stop;
    for (let failures = 0; !signal.aborted;) {
      try {
        const revision = await this.inTurn(() => this.repair());
        if (revision !== undefined) await this.untilChanged(revision);
        failures = 0;
      } catch (error) {
        if (signal.aborted) return;
        this.lastError = error as ClientError;
        // It was made under a lock or a leadership, without which it may store nothing.
        if (this.lastError.lostHold !== undefined) return this.end(this.lastError);
        failures += 1;
        await sleep(backoffMs(failures, BACKOFF, Math.random()), signal);
      }
    }
  }

  private end(error: ClientError): void {
    this.endError = error;
    void this.close();
    emitEvent(this, 'ended', error);
  }

  /** Resolves with a revision at which nothing was left to do; undefined if the key has to be read again. */
  private async repair(): Promise<number | undefined> {
    const { kv, header } = await this.keyspace.get(this.key, { signal: this.stop.signal });
    if (kv !== undefined && this.isIntact(kv)) {
      this.noteStored(kv.lease);
      return header.revision;
    }
    const isOwn = kv !== undefined && (kv.lease === this.storedLease || kv.lease === this.keeper?.id);
    if (!isOwn) {
      const text = `${decodeText(this.key)} ${kv === undefined ? 'was deleted' : 'was taken over by another writer'}`;
      this.noteLost(new ClientError('NOT_FOUND', text, { outcome: 'not-applied' }));
      if (kv !== undefined) return header.revision;
    }
    await this.store(this.value, [compare.modRevision(this.key, '=', kv?.modRevision ?? 0)]);
    return undefined;
  }

  private isIntact({ lease, value }: KeyValue): boolean {
    return this.hasLease && lease === this.keeper?.id && compareBytes(value, this.value) === 0;
  }

  /** Resolves when the key has changed after this revision, or the lease is lost. */
  private async untilChanged(revision: number): Promise<void> {
    if (this.isStored && !this.hasLease) return;
    const wait = linkSignals(this.stop.signal, this.hasLease ? this.keeper?.lostSignal : undefined);
    try {
      for await (const _ of this.keyspace.watch(this.key, { startRevision: revision + 1, signal: wait.signal })) return;
    } finally {
      wait.unlink();
    }
  }

  private async store(value: Uint8Array, conditions: TxnSpec['compare']): Promise<void> {
    const keeper = this.hasLease ? (this.keeper as LeaseKeeper) : await this.grant();
    const options = { retry: 'at-least-once', signal: this.stop.signal, unguarded: this.options.unguarded } as const;
    const txn = { compare: conditions, success: [op.put(this.key, value, { lease: keeper.id })] };
    const { succeeded } = await this.keyspace.txn(txn, options).catch(async (error: ClientError) => {
      if (error.code !== 'NOT_FOUND') throw error;
      // The lease has ended, and its keeper has not noticed yet.
      await keeper.close();
      throw new ClientError(error.code, error.message, { ...error, retryable: true, cause: error });
    });
    if (succeeded) this.noteStored(keeper.id);
  }

  private async grant(): Promise<LeaseKeeper> {
    const { lease: leases } = this.keyspace;
    const { signal } = this.stop;
    const { id, ttl } = await leases.grant(this.options.ttl ?? DEFAULT_TTL, { retry: 'at-least-once', signal });
    checkSignal(signal);
    this.keeper = leases.keepAlive(id, { ttl }).on('lost', (error) => this.noteLost(error));
    return this.keeper;
  }

  private async inTurn<T>(work: () => Promise<T>): Promise<T> {
    checkSignal(this.stop.signal);
    const turn = await turns.take(this, '', this.stop.signal);
    return await work().finally(turn.free);
  }

  private noteStored(lease: bigint): void {
    const isRestored = !this.isStored && this.storedLease !== undefined;
    this.storedLease = lease;
    this.isStored = true;
    this.lastError = undefined;
    if (isRestored) emitEvent(this, 'restored');
  }

  private noteLost(error: ClientError): void {
    if (!this.isStored || this.stop.signal.aborted) return;
    this.isStored = false;
    this.lastError = error;
    emitEvent(this, 'lost', error);
  }
}
