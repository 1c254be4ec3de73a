// An entry in the queue for a lock or an election: a key under the name, held by a lease. The entry with the lowest
// create revision is the owner. The layout is etcd's, so locks and elections of other clients share the queue. Every
// step may be repeated safely, so a broken connection loses none.
import { known, leaseId, type Names, text } from '../contracts/arguments.js';
import { abortedError, ClientError } from '../contracts/client-error.js';
import { withCode } from '../contracts/cluster-change.js';
import type { LeaseId } from '../kv/kv-requests.js';
import { compare, op } from '../kv/txn.js';
import type { LeaseKeeper } from '../leases/lease-keeper.js';
import { checkedOnRead, linkSignals, onAbort } from '../runtime/abort-signals.js';
import type { Keyspace } from './keyspace.js';

/** Options of locks and elections. */
export interface OwnershipOptions {
  /** Seconds until an owner that died loses its place. Default 10. */
  readonly ttl?: number | undefined;
  /** A lease that the caller keeps alive and ends. Default: a lease of its own. */
  readonly lease?: LeaseId | undefined;
  /** Ends the wait with `CANCELLED`, and leaves the queue. A lock or leadership that is already held is kept. */
  readonly signal?: AbortSignal | undefined;
}

const OWNERSHIP_OPTIONS: Names<OwnershipOptions> = { ttl: true, lease: true, signal: true };

const DEFAULT_TTL = 10;
/** An aborted wait ends after this time at the latest, also if the cluster cannot be reached to leave the queue. */
const LEAVE_MS = 500;

/** Every step of an entry may be repeated: a second time it changes nothing. */
const TWICE_IS_ONCE = { retry: 'at-least-once' } as const;

/** A shorter hold needs no watch. The watch starts at the revision of the acquisition, so it misses nothing. */
const WATCH_AFTER_MS = 20;

const NEWEST = { sortBy: 'create', order: 'descend', limit: 1, keysOnly: true } as const;

/** The key of the entry directly ahead, if there was one at this revision. */
interface Ahead {
  readonly key: Uint8Array | undefined;
  readonly revision: number;
}

export class QueueEntry {
  /** `name/lease`. */
  readonly key: string;
  readonly lease: bigint;
  /** The revision that created the key; greater than that of every earlier owner. */
  createRevision = 0;
  request = { raftTerm: 0, repeated: false };
  private readonly keyspace: Keyspace;
  private readonly prefix: string;
  private readonly keeper: LeaseKeeper | undefined;
  // the signals of the keepers in this client that renew the lease, its own included
  private readonly keepers = new Set<AbortSignal>();
  // After a slow grant, the remaining time of the entry's own lease is known only from a renewal.
  private renewed: Promise<unknown> | undefined;
  private readonly lost = new AbortController();
  // aborted when the place is lost or given up: what happens to it afterwards is not reported
  private readonly gaveUp = new AbortController();

  private constructor(keyspace: Keyspace, name: string, lease: bigint, keeper: LeaseKeeper | undefined) {
    this.keyspace = keyspace;
    this.prefix = `${name}/`;
    this.lease = lease;
    this.key = `${this.prefix}${BigInt.asUintN(64, lease).toString(16)}`;
    this.keeper = keeper;
    // A keeper whose time is over aborts its signal when that is read, and `follow` hears of it.
    checkedOnRead(this.lost.signal, () => [...this.keepers].some(({ aborted }) => aborted));
    const history = keyspace.clusterSignal;
    onAbort(
      this.gaveUp.signal,
      onAbort(history, () => this.lose(withCode('NOT_FOUND', history.reason))),
    );
    // The caller may have keepers for its own lease, and may start them later.
    for (const each of keeper === undefined ? keyspace.lease.keepersOf(lease) : [keeper]) this.follow(each);
    const unlisten = keyspace.lease.onKeeper(lease, (each) => this.follow(each));
    onAbort(this.gaveUp.signal, unlisten);
  }

  // The place is lost with the lease, and when the last keeper is closed.
  private follow({ lostSignal }: LeaseKeeper): void {
    if (lostSignal.aborted) {
      this.lose(lostSignal.reason);
      return;
    }
    this.keepers.add(lostSignal);
    const unfollow = onAbort(lostSignal, () => {
      forget();
      this.keepers.delete(lostSignal);
      const { reason } = lostSignal;
      if (this.keepers.size === 0 || (reason as ClientError).code !== 'CANCELLED') this.lose(reason);
    });
    const forget = onAbort(this.gaveUp.signal, unfollow);
  }

  /** Aborted when the place may be lost: the lease or the key is gone, or the client is closed and cannot find out. */
  get lostSignal(): AbortSignal {
    return this.lost.signal;
  }

  /** False once the place may be lost, or was given up. */
  get isHeld(): boolean {
    return !this.lostSignal.aborted && !this.gaveUp.signal.aborted;
  }

  /**
   * Enters the queue, and resolves when this entry is first.
   * @throws ClientError CANCELLED by the signal; NOT_FOUND if the lease ended meanwhile, because no member could be
   * reached
   */
  static take(keyspace: Keyspace, name: string, value: string, options: OwnershipOptions): Promise<QueueEntry> {
    return QueueEntry.stand(keyspace, name, value, options, async (entry, ahead, signal) => {
      await entry.hold(await entry.waitForTurn(ahead, signal), signal);
      return entry;
    });
  }

  /** Like `take` if the queue is empty; otherwise undefined. */
  static async takeIfFree(
    keyspace: Keyspace,
    name: string,
    value: string,
    options: OwnershipOptions,
  ): Promise<QueueEntry | undefined> {
    // If the queue is not empty, nothing is written.
    const { count } = await keyspace.getAll(`${name}/`, { countOnly: true, signal: options.signal });
    if (count > 0) return undefined;
    return QueueEntry.stand(keyspace, name, value, options, async (entry, ahead, signal) => {
      if (ahead.key === undefined) {
        await entry.hold(ahead.revision, signal);
        return entry;
      }
      await entry.leave();
      return undefined;
    });
  }

  private static async stand<T>(
    keyspace: Keyspace,
    name: string,
    value: string,
    options: OwnershipOptions,
    proceed: (entry: QueueEntry, ahead: Ahead, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const entry = await QueueEntry.withLease(keyspace, name, options);
    const { signal, unlink } = linkSignals(options.signal, entry.lostSignal);
    try {
      return await proceed(entry, await entry.enter(value, signal), signal);
    } catch (error) {
      const { isLost } = entry;
      await entry.leaveSoon();
      throw isLost ? entry.gone(true) : error;
    } finally {
      unlink();
    }
  }

  private static async withLease(keyspace: Keyspace, name: string, options: OwnershipOptions): Promise<QueueEntry> {
    const { lease, ttl = DEFAULT_TTL, signal } = known(options, OWNERSHIP_OPTIONS);
    text('name', name);
    if (lease !== undefined) return new QueueEntry(keyspace, name, leaseId(lease), undefined);
    const askedAtMs = performance.now();
    // If the grant is repeated, the first lease has no keys and expires.
    const granted = await keyspace.lease.grant(ttl, { ...TWICE_IS_ONCE, signal });
    const elapsed = (performance.now() - askedAtMs) / 1000;
    const wasSlow = elapsed > granted.ttl / 10;
    const keeper = keyspace.lease.keepAlive(granted.id, { ttl: wasSlow ? granted.ttl : granted.ttl - elapsed });
    const entry = new QueueEntry(keyspace, name, granted.id, keeper);
    if (wasSlow) entry.renewed = new Promise((resolve) => keeper.once('renewed', resolve));
    return entry;
  }

  // One transaction creates the key and reads the queue, so a free lock takes one quorum round.
  private async enter(value: string, signal: AbortSignal): Promise<Ahead> {
    const { key, lease, prefix, keyspace } = this;
    const txn = {
      compare: [compare.createRevision(key, '=', 0)],
      success: [op.get({ prefix }, NEWEST), op.put(key, value, { lease })],
      failure: [op.get(key)],
    } as const;
    let repeated = false;
    const result = await keyspace.txn(txn, { retry: 'safe', signal }).catch((error: ClientError) => {
      if (error.code !== 'UNAVAILABLE' || error.outcome !== 'unknown') throw error;
      repeated = true;
      return keyspace.txn(txn, { ...TWICE_IS_ONCE, signal });
    });
    const { revision, raftTerm } = result.header;
    const [found] = result.responses[0].result.kvs;
    this.request = { raftTerm, repeated };
    if (result.succeeded) {
      this.createRevision = revision;
      return { key: found?.key, revision };
    }
    this.createRevision = found?.createRevision ?? 0;
    if (found?.text() !== value) await this.write(value, { signal });
    return this.lookAhead(signal);
  }

  /** Resolves with a revision at which this entry was first. */
  private async waitForTurn(initial: Ahead, signal: AbortSignal): Promise<number> {
    let ahead = initial;
    while (ahead.key !== undefined) {
      await untilDeleted(this.keyspace, ahead.key, ahead.revision + 1, signal);
      if (signal.aborted) {
        throw new ClientError('CANCELLED', 'the wait was aborted', { outcome: 'not-applied', cause: signal.reason });
      }
      ahead = await this.lookAhead(signal);
    }
    return ahead.revision;
  }

  // The same read shows whether this entry still exists.
  private async lookAhead(signal: AbortSignal): Promise<Ahead> {
    const options = { ...NEWEST, limit: 2, maxCreateRevision: this.createRevision, signal };
    const { kvs, header } = await this.keyspace.getAll(this.prefix, options);
    const [own, ahead] = kvs;
    if (own?.createRevision !== this.createRevision) throw this.gone(true);
    return { key: ahead?.key, revision: header.revision };
  }

  // The place is held as long as the key exists.
  private async hold(sinceRevision: number, signal: AbortSignal): Promise<void> {
    if (this.renewed !== undefined) await orAborted(this.renewed, signal);
    // The answer may have waited in a blocked process.
    if (this.isLost) throw this.gone(true);
    if (signal.aborted) throw abortedError(signal, 'not-applied', undefined);
    const timer = setTimeout(() => void this.watchOver(sinceRevision), WATCH_AFTER_MS);
    onAbort(this.gaveUp.signal, () => clearTimeout(timer));
  }

  private async watchOver(sinceRevision: number): Promise<void> {
    const { signal } = this.gaveUp;
    let revision = sinceRevision;
    while (!signal.aborted) {
      try {
        await untilDeleted(this.keyspace, this.key, revision + 1, signal);
        const { kv, header } = await this.keyspace.get(this.key, { signal });
        if (kv?.createRevision !== this.createRevision) this.lose(this.gone());
        revision = header.revision;
      } catch (error) {
        // The place is not lost while the cluster is temporarily unreachable.
        if (!(error as ClientError).retryable) this.lose(error);
      }
    }
  }

  // If the keeper was closed, the lease is no longer renewed, but the key still exists.
  private get isLost(): boolean {
    return this.lostSignal.aborted && (this.lostSignal.reason as ClientError).code !== 'CANCELLED';
  }

  private lose(reason: unknown): void {
    if (this.gaveUp.signal.aborted) return;
    this.gaveUp.abort();
    this.lost.abort(reason);
  }

  /** @throws ClientError NOT_FOUND if the place is lost; nothing was written */
  async write(value: string, options: { readonly signal?: AbortSignal | undefined } = {}): Promise<number> {
    const { key, lease, createRevision } = this;
    const { succeeded, header } = await this.keyspace.txn(
      { compare: [compare.createRevision(key, '=', createRevision)], success: [op.put(key, value, { lease })] },
      { ...options, ...TWICE_IS_ONCE },
    );
    if (!succeeded) throw this.gone();
    return header.revision;
  }

  /** Leaves the queue, and revokes the lease if this entry created it. */
  async leave(): Promise<void> {
    const { key, createRevision, keeper } = this;
    // Without a reason, each release would pay for an exception with a stack trace.
    this.gaveUp.abort('released');
    await keeper?.close();
    if (this.isLost) return;
    try {
      // The create revision is unknown if the wait ended early.
      const own =
        createRevision > 0 ? compare.createRevision(key, '=', createRevision) : compare.lease(key, '=', this.lease);
      // Revoking a lease deletes its keys.
      if (keeper !== undefined) await this.keyspace.lease.revoke(this.lease, TWICE_IS_ONCE);
      else await this.keyspace.txn({ compare: [own], success: [op.delete(key)] }, TWICE_IS_ONCE);
    } catch (error) {
      // The lease has already ended.
      if (!(error instanceof ClientError) || error.code !== 'NOT_FOUND') throw error;
    }
  }

  // If this takes longer, the entry still leaves the queue, at the latest when its lease ends.
  private leaveSoon(): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, LEAVE_MS);
      const left = (): void => {
        clearTimeout(timer);
        resolve();
      };
      this.leave().then(left, left);
    });
  }

  /** While it waits, an entry with its own lease can simply be made again. */
  private gone(waiting = false): ClientError {
    const retryable = waiting && this.keeper !== undefined;
    const cause: ClientError | undefined = this.lostSignal.reason;
    const clusterChange = cause?.clusterChange;
    const details = { outcome: 'not-applied', retryable, cause, clusterChange } as const;
    if (clusterChange !== undefined)
      return new ClientError('NOT_FOUND', `${this.key} is gone: ${cause?.message}`, details);
    return new ClientError('NOT_FOUND', `${this.key} is gone: its lease ended`, details);
  }
}

/** Settles with the promise, or resolves when the signal is aborted. */
async function orAborted(promise: Promise<unknown>, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return;
  let unlisten = (): void => {};
  const aborted = new Promise<void>((resolve) => {
    unlisten = onAbort(signal, resolve);
  });
  await Promise.race([promise, aborted]);
  unlisten();
}

async function untilDeleted(
  keyspace: Keyspace,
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
