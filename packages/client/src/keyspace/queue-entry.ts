// An entry in the queue for a lock or an election: a key under the name, held by a lease. The entry with the lowest
// create revision is the owner. The layout is etcd's, so locks and elections of other clients share the queue. Every
// step may be repeated safely, so a broken connection loses none.
import { after, atMost, ENDED, linkSignals, unlessAborted } from '@understudy/waiting';
import { checkSignal, known, leaseId, type Names, text, wrong } from '../contracts/arguments.js';
import { abortedError, ClientError } from '../contracts/client-error.js';
import { prefixes } from '../kv/key-prefix.js';
import type { LeaseId } from '../kv/kv-requests.js';
import { compare, op, type TxnSpec } from '../kv/txn.js';
import type { Ops, TxnResultOf } from '../kv/txn-types.js';
import { type LockLease, LockLeases } from '../leases/lock-leases.js';
import { binaryText, compareBytes, encodeText, joinBytes } from '../runtime/bytes.js';
import { Guard } from './guard.js';
import type { InScope } from './guard-scopes.js';
import { KeyTurn } from './key-turn.js';
import type { Keys } from './keys.js';
import { checkLeased } from './leased-key.js';
import { LEAVE_MS, QUEUE_WRITE, QueueExit } from './queue-exit.js';
import { type Ahead, FIRST, QueueView } from './queue-view.js';
import { Slots } from './slots.js';
import { Tenure } from './tenure.js';

/** Options of locks and elections. */
export interface OwnershipOptions {
  /** The TTL of the lease in seconds: how long a crashed owner keeps the lock or leadership. Default 10. */
  readonly ttl?: number | undefined;
  /**
   * A lease that the caller renews and revokes. A process that restarts with it resumes its place. Callers in one process
   * may share it; two running processes must not. Default: a new lease that the client manages.
   */
  readonly lease?: LeaseId | undefined;
  /** Ends the wait with `CANCELLED`, and leaves the queue. A lock or leadership that is already held is kept. */
  readonly signal?: AbortSignal | undefined;
}

const OWNERSHIP_OPTIONS: Names<OwnershipOptions> = { ttl: true, lease: true, signal: true };

const DEFAULT_TTL = 10;

/** Entries have leases to renew, so without a limit the work to drain a queue would grow with the square of its length. */
const slots = new Slots(128);

/** A shorter hold needs no watch. The watch starts at the revision of the acquisition, so it misses nothing. */
const SHORT_HOLD_MS = 20;

interface Campaign {
  readonly value: string;
}

type Acquire<T> = (entry: QueueEntry, signal: AbortSignal) => Promise<T>;

export class QueueEntry {
  /** `name/lease`. */
  readonly key: string;
  readonly lease: bigint;
  /** The revision that created the key; greater than that of every earlier owner. */
  createRevision = 0;
  /** A request of this entry may have created the key, or found it. */
  mayHaveKey = false;
  request = { raftTerm: 0, repeated: false };
  readonly guard: Guard;
  private readonly keyspace: Keys;
  private readonly prefix: string;
  // undefined if the lease is the caller's
  private readonly ownLease: LockLease | undefined;
  private readonly tenure: Tenure;
  private readonly view: QueueView;
  private readonly turn: KeyTurn | undefined;
  private readonly exit: QueueExit;

  private constructor(keyspace: Keys, name: string, lease: bigint | LockLease) {
    this.keyspace = keyspace;
    this.prefix = `${name}/`;
    this.lease = typeof lease === 'bigint' ? lease : lease.id;
    this.ownLease = typeof lease === 'bigint' ? undefined : lease;
    this.key = `${this.prefix}${BigInt.asUintN(64, this.lease).toString(16)}`;
    this.tenure = new Tenure(keyspace, this.lease, this.ownLease);
    this.view = QueueView.open(keyspace, this.prefix);
    this.tenure.onEnd(() => this.view.close());
    const storedKey = joinBytes(prefixes.get(keyspace) as Uint8Array, encodeText(this.key));
    this.turn = this.ownLease === undefined ? new KeyTurn(binaryText(storedKey)) : undefined;
    const { ownLease, tenure, turn } = this;
    this.guard = new Guard({ place: this, storedKey, tenure, history: keyspace.clusterSignal });
    this.exit = new QueueExit({ keyspace, place: this, storedKey, ownLease, tenure, turn, guard: this.guard });
  }

  /** Aborted when the place may be lost: the lease or the key is gone, or the client is closed and cannot find out. */
  get lostSignal(): AbortSignal {
    return this.tenure.lostSignal;
  }

  /** False once the place may be lost, or was given up. */
  get isHeld(): boolean {
    return this.tenure.isHeld;
  }

  /**
   * Enters the queue, and resolves when this entry is first. Without `campaign`, it is the queue of a lock.
   * @throws ClientError CANCELLED by the signal; NOT_FOUND if the lease ended meanwhile, because no member could be
   * reached; FAILED_PRECONDITION if a key ahead has no lease
   */
  static async take(keyspace: Keys, name: string, options: OwnershipOptions, campaign?: Campaign): Promise<QueueEntry> {
    let freeSlot = (): void => {};
    try {
      checkRequest(name, options);
      freeSlot = (await slots.take(keyspace, name, options.signal)).free;
      const held = await QueueEntry.withLease(keyspace, name, options, (entry, signal) =>
        entry.acquire(campaign, signal),
      );
      held.tenure.onEnd(freeSlot);
      return held;
    } catch (error) {
      freeSlot();
      throw asCancelled(error as ClientError, options.signal);
    }
  }

  /** Like `take` if the queue is empty; otherwise undefined. */
  static async takeIfFree(keyspace: Keys, name: string, options: OwnershipOptions): Promise<QueueEntry | undefined> {
    try {
      checkRequest(name, options);
      return await QueueEntry.withLease(keyspace, name, options, (entry, signal) => entry.acquireIfFree(signal));
    } catch (error) {
      throw asCancelled(error as ClientError, options.signal);
    }
  }

  private static async withLease<T>(
    keyspace: Keys,
    name: string,
    options: OwnershipOptions,
    acquire: Acquire<T>,
  ): Promise<T> {
    const { lease, ttl = DEFAULT_TTL, signal } = options;
    if (lease !== undefined) return await new QueueEntry(keyspace, name, leaseId(lease)).attempt(acquire, signal);
    const leases = LockLeases.of(keyspace.lease);
    const spare = leases.takeSpare(ttl);
    if (spare !== undefined) {
      const entry = new QueueEntry(keyspace, name, spare);
      try {
        return await entry.attempt(acquire, signal);
      } catch (error) {
        // A spare lease may have ended before its first use.
        if ((error as ClientError).code !== 'NOT_FOUND' || entry.createRevision > 0) throw error;
      }
    }
    return await new QueueEntry(keyspace, name, await leases.grant(ttl, signal)).attempt(acquire, signal);
  }

  private async attempt<T>(acquire: Acquire<T>, callerSignal: AbortSignal | undefined): Promise<T> {
    const { tenure } = this;
    const link = callerSignal && linkSignals(callerSignal, tenure.signal);
    try {
      return await acquire(this, (link ?? tenure).signal);
    } catch (error) {
      const { isLost } = tenure;
      await atMost(LEAVE_MS, this.leave());
      throw isLost ? this.gone(true) : error;
    } finally {
      link?.unlink();
    }
  }

  private async acquire(campaign: Campaign | undefined, signal: AbortSignal): Promise<QueueEntry> {
    if (this.turn !== undefined) await this.turn.take(signal);
    let ahead = await (campaign === undefined ? this.joinLock(signal) : this.joinElection(campaign, signal));
    ahead ??= await this.lookAhead(undefined, signal);
    while (ahead.places[0] !== undefined) {
      await untilDeleted(this.keyspace, ahead.places[0].key, ahead.revision + 1, signal);
      if (signal.aborted) {
        throw new ClientError('CANCELLED', 'the wait was aborted', { outcome: 'not-applied', cause: signal.reason });
      }
      ahead = await this.lookAhead(ahead, signal);
    }
    return await this.hold(ahead.revision, signal);
  }

  // One transaction creates the key and tells whether the queue was empty, so a free lock takes one quorum round.
  private async joinLock(signal: AbortSignal): Promise<Ahead | undefined> {
    const { key, lease, prefix } = this;
    const txn = {
      compare: [compare.version({ prefix }, '=', 0)],
      success: [op.put(key, '', { lease })],
      failure: [op.put(key, '', { lease, prevKv: true })],
    } as const;
    const { succeeded, header, responses } = await this.enter(txn, signal);
    const { prevKv } = responses[0].result;
    this.createRevision = prevKv?.createRevision ?? header.revision;
    return prevKv === undefined ? this.view.joined(this, succeeded) : undefined;
  }

  // Unlike a lock's key, this one is written only if it is missing: a late request must not undo a proclamation.
  private async joinElection({ value }: Campaign, signal: AbortSignal): Promise<Ahead | undefined> {
    const { key, lease, prefix } = this;
    const txn = {
      compare: [compare.createRevision(key, '=', 0)],
      success: [op.get({ prefix }, { countOnly: true }), op.put(key, value, { lease })],
      failure: [op.get(key)],
    } as const;
    const { succeeded, header, responses } = await this.enter(txn, signal);
    const { count, kvs } = responses[0].result;
    this.createRevision = succeeded ? header.revision : (kvs[0]?.createRevision ?? 0);
    if (succeeded) return this.view.joined(this, count === 0);
    // The key is that of an earlier process with this lease.
    if (kvs[0]?.text() !== value) await this.write(value, signal);
    return undefined;
  }

  private async acquireIfFree(signal: AbortSignal): Promise<QueueEntry | undefined> {
    const { key, lease, prefix, ownLease } = this;
    if (this.turn?.takeIfFree() === false) {
      this.tenure.end();
      return undefined;
    }
    const txn = {
      compare: [compare.version({ prefix }, '=', 0)],
      success: [op.put(key, '', { lease })],
      failure: [op.get(key), op.get({ prefix }, FIRST)],
    } as const;
    const { succeeded, header, responses } = await this.enter(txn, signal);
    if (succeeded) {
      this.createRevision = header.revision;
      return await this.hold(header.revision, signal);
    }
    this.mayHaveKey = responses[0].result.count > 0 || this.request.repeated;
    checkLeased(prefix, responses[1].result.kvs);
    if (this.mayHaveKey) return await this.resolveEarlierAttempt(signal);
    this.tenure.end();
    if (ownLease !== undefined) await LockLeases.of(this.keyspace.lease).putBack(ownLease);
    return undefined;
  }

  // An earlier request or process may have taken the lock. A request may still arrive: only the end of its lease stops it.
  private async resolveEarlierAttempt(signal: AbortSignal): Promise<QueueEntry | undefined> {
    const { kvs, header } = await this.keyspace.getAll(this.prefix, { ...FIRST, signal });
    if (kvs[0] !== undefined && compareBytes(kvs[0].key, encodeText(this.key)) === 0) {
      this.createRevision = kvs[0].createRevision;
      return await this.hold(header.revision, signal);
    }
    if (this.ownLease === undefined && this.request.repeated) {
      const message = `a request for ${this.key} was not answered and may still arrive: revoke its lease`;
      throw new ClientError('UNAVAILABLE', message, { outcome: 'unknown', retryable: true });
    }
    await this.leave();
    return undefined;
  }

  private async enter<S extends Ops, F extends Ops>(
    txn: TxnSpec<S, F>,
    signal: AbortSignal,
  ): Promise<TxnResultOf<S, F>> {
    checkSignal(signal);
    this.mayHaveKey = true;
    const result = await this.keyspace
      .txn(txn, { ...QUEUE_WRITE, retry: 'safe', signal })
      .catch((error: ClientError) => {
        if (error.code !== 'UNAVAILABLE' || error.outcome !== 'unknown') throw error;
        this.request.repeated = true;
        return this.keyspace.txn(txn, { ...QUEUE_WRITE, signal });
      });
    this.request.raftTerm = result.header.raftTerm;
    return result;
  }

  private async lookAhead(last: Ahead | undefined, signal: AbortSignal): Promise<Ahead> {
    const ahead = await this.view.lookAhead(this, last, signal);
    if (ahead === undefined) throw this.gone(true);
    return ahead;
  }

  // The place is held as long as the key exists.
  private async hold(sinceRevision: number, signal: AbortSignal): Promise<QueueEntry> {
    const { tenure } = this;
    if (tenure.renewed !== undefined) await unlessAborted(tenure.renewed, signal, () => {});
    // The answer may have waited in a blocked process.
    if (tenure.isLost) throw this.gone(true);
    if (signal.aborted) throw abortedError(signal, 'not-applied', undefined);
    this.view.reachedHead(this);
    tenure.onEnd(after(SHORT_HOLD_MS, () => void this.watchOver(sinceRevision)));
    return this;
  }

  private async watchOver(sinceRevision: number): Promise<void> {
    const ended = new AbortController();
    const { signal } = ended;
    this.tenure.onEnd(() => ended.abort(ENDED));
    let revision = sinceRevision;
    while (!signal.aborted) {
      try {
        await untilDeleted(this.keyspace, this.key, revision + 1, signal);
        const { kv, header } = await this.keyspace.get(this.key, { signal });
        if (kv?.createRevision !== this.createRevision) this.tenure.lose(this.gone());
        revision = header.revision;
      } catch (error) {
        // The place is not lost while the cluster is temporarily unreachable.
        if (!(error as ClientError).retryable) this.tenure.lose(error);
      }
    }
  }

  /** @throws ClientError NOT_FOUND if the place is lost; nothing was written */
  async write(value: string, signal?: AbortSignal): Promise<number> {
    const { key, lease, createRevision } = this;
    const { succeeded, header } = await this.keyspace.txn(
      { compare: [compare.createRevision(key, '=', createRevision)], success: [op.put(key, value, { lease })] },
      { ...QUEUE_WRITE, signal },
    );
    if (!succeeded) throw this.gone();
    return header.revision;
  }

  /** Calls `work`, and then leaves the queue. Until then, only `leave` or the end of the lease gives the place up. */
  use<T>(work: () => T, inScope: InScope): Promise<Awaited<T>> {
    this.tenure.inListenerScope = inScope;
    return this.exit.after(() => inScope(work));
  }

  /** Leaves the queue, and revokes the lease if this entry created it. */
  leave(): Promise<void> {
    return this.exit.leave();
  }

  /** While it waits, an entry with its own lease can simply be made again. */
  private gone(waiting = false): ClientError {
    const retryable = waiting && this.ownLease !== undefined;
    const cause: ClientError | undefined = this.lostSignal.reason;
    const clusterChange = cause?.clusterChange;
    const details = { outcome: 'not-applied', retryable, cause, clusterChange } as const;
    if (clusterChange !== undefined)
      return new ClientError('NOT_FOUND', `${this.key} is gone: ${cause?.message}`, details);
    return new ClientError('NOT_FOUND', `${this.key} is gone: its lease ended`, details);
  }
}

function checkRequest(name: string, options: OwnershipOptions): void {
  const { lease, signal } = known(options, OWNERSHIP_OPTIONS);
  text('name', name);
  if (lease !== undefined && leaseId(lease) === 0n) throw wrong('lease', lease, 'the id of a lease');
  checkSignal(signal);
}

/** A call reports a signal that timed out as DEADLINE_EXCEEDED. A wait ends with CANCELLED, whatever step it was in. */
function asCancelled(error: ClientError, signal: AbortSignal | undefined): ClientError {
  const { code, cause, outcome } = error;
  if (code !== 'DEADLINE_EXCEEDED' || signal?.aborted !== true || cause !== signal.reason) return error;
  return new ClientError('CANCELLED', 'the wait was aborted', { outcome, cause });
}

async function untilDeleted(
  keyspace: Keys,
  key: string | Uint8Array,
  revision: number,
  signal: AbortSignal,
): Promise<void> {
  const watcher = keyspace.watch(key, { startRevision: revision, ignore: 'puts', signal });
  try {
    for await (const { type } of watcher) if (type === 'delete') return;
  } catch (error) {
    // The next events are compacted: the caller reads the key again.
    if (!(error instanceof ClientError) || error.code !== 'OUT_OF_RANGE') throw error;
  }
}
