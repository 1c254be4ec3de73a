// The leases of locks and elections that were given none. Each serves one entry and is revoked with it, so neither a late
// request nor a former owner can touch the next. While a client takes locks in quick succession, each revocation shares
// its quorum round with the grant for the next lock. A spare lease is never renewed.
import { atMost } from '@understudy/waiting';
import { closedError } from '../contracts/client-error.js';
import type { TxnSpec } from '../kv/txn.js';
import type { Leases } from './leases.js';

export interface LockLease {
  readonly id: bigint;
  /** Seconds, as requested; the server may grant more. */
  readonly ttl: number;
  readonly grantedTtl: number;
  /** When the grant was requested, on the clock of `performance.now()`. */
  readonly sinceMs: number;
  /** Aborted when the cluster that granted it has changed. */
  readonly history: AbortSignal;
}

/** A lock starts without a renewal if at most this part of its lease's time is over. */
const FRESH = 1 / 10;
const MAX_SPARES = 64;
const CLOSE_MS = 250;
/** How long `close` and `Lock.run` wait for a release. */
export const RELEASE_MS = 1000;
/** If a grant is retried, the first lease has no keys and expires. */
const RETRY = { retry: 'at-least-once' } as const;

const instances = new WeakMap<Leases, LockLeases>();

export function isFresh({ sinceMs, grantedTtl, history }: LockLease): boolean {
  return performance.now() - sinceMs <= grantedTtl * 1000 * FRESH && !history.aborted;
}

export class LockLeases {
  /** Sends a transaction on stored keys over a connection of its own, after the client was closed. Never rejects. */
  readonly sendAfterClose: (txn: TxnSpec) => Promise<void>;
  private readonly leases: Leases;
  private readonly history: () => AbortSignal;
  private readonly closing = new AbortController();
  private readonly releases: (() => Promise<unknown>)[] = [];
  private readonly retiring = new Set<Promise<void>>();
  private spares: LockLease[] = [];
  // callers that wait for a grant: a later one with a spare lease would overtake them
  private waiting = 0;
  private lastRequestMs = Number.NEGATIVE_INFINITY;
  // between the last two requests
  private intervalMs = Number.POSITIVE_INFINITY;

  constructor(leases: Leases, history: () => AbortSignal, sendAfterClose: LockLeases['sendAfterClose']) {
    this.sendAfterClose = sendAfterClose;
    this.leases = leases;
    this.history = history;
    instances.set(leases, this);
  }

  /** The instance of the client that owns `leases`. */
  static of(leases: Leases): LockLeases {
    return instances.get(leases) as LockLeases;
  }

  /** Aborted when the client is closed. */
  get closed(): AbortSignal {
    return this.closing.signal;
  }

  takeSpare(ttl: number): LockLease | undefined {
    const nowMs = performance.now();
    this.intervalMs = nowMs - this.lastRequestMs;
    this.lastRequestMs = nowMs;
    for (const stale of this.spares.filter((spare) => !isFresh(spare))) void this.discard(stale);
    const index = this.spares.findIndex((spare) => spare.ttl === ttl);
    return index === -1 || this.waiting > 0 ? undefined : this.spares.splice(index, 1)[0];
  }

  /** @throws ClientError */
  grant(ttl: number, signal: AbortSignal | undefined): Promise<LockLease> {
    this.waiting += 1;
    return this.create(ttl, signal).finally(() => {
      this.waiting -= 1;
    });
  }

  private async create(ttl: number, signal?: AbortSignal): Promise<LockLease> {
    const sinceMs = performance.now();
    const { id, ttl: grantedTtl } = await this.leases.grant(ttl, { ...RETRY, signal });
    return { id, ttl, grantedTtl, sinceMs, history: this.history() };
  }

  /** Deletes its keys too. @throws ClientError */
  async revoke(lease: LockLease): Promise<void> {
    this.grantSpare(lease);
    await this.leases.revoke(lease.id, RETRY);
  }

  /** Revokes a lease in the background, once the deletion of its key has settled. */
  retire(lease: LockLease, deletion: Promise<unknown>): void {
    this.grantSpare(lease);
    const revoked = Promise.allSettled([deletion]).then(() => this.discard(lease));
    this.retiring.add(revoked);
    void revoked.then(() => this.retiring.delete(revoked));
  }

  private grantSpare(used: LockLease): void {
    if (!this.needsSpare(used)) return;
    this.create(used.ttl).then(
      (spare) => this.putBack(spare),
      () => {},
    );
  }

  /** For a lease that has never had a key, and that no request in flight names. */
  async putBack(lease: LockLease): Promise<void> {
    if (this.needsSpare(lease)) this.spares.push(lease);
    else await this.discard(lease);
  }

  async close(): Promise<void> {
    this.closing.abort(closedError());
    const discarded = this.spares.map((spare) => this.discard(spare, CLOSE_MS));
    await Promise.all([...discarded, ...[...this.retiring].map((revoked) => atMost(CLOSE_MS, revoked))]);
  }

  /** For an entry or a registration that still had its key when `closed` was aborted. */
  releaseAtClose(release: () => Promise<unknown>): void {
    this.releases.push(release);
  }

  /** What is not released in time ends with its lease. */
  releaseAll(): Promise<void> {
    return atMost(RELEASE_MS, Promise.allSettled(this.releases.splice(0).map((release) => release())));
  }

  private needsSpare({ grantedTtl }: LockLease): boolean {
    const intervalMs = Math.max(this.intervalMs, performance.now() - this.lastRequestMs);
    return intervalMs <= grantedTtl * 1000 * FRESH && this.spares.length < MAX_SPARES && !this.closed.aborted;
  }

  // If this fails, the lease expires.
  private async discard(lease: LockLease, timeoutMs?: number): Promise<void> {
    this.spares = this.spares.filter((spare) => spare !== lease);
    await this.leases.revoke(lease.id, { ...RETRY, timeoutMs, signal: lease.history }).catch(() => {});
  }
}
