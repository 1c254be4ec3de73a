/**
 * The leases of this process. Each serves one lock at a time, so a lock whose release fails ends with its lease. After a
 * clean release it serves the next, which saves two writes. A lease is reused only while it is young, so an idle
 * process soon has none to renew.
 */
import { once } from 'node:events';
import type { ClientError, LeaseKeeper } from '@understudy/client';
import { atMost, linkSignals, unlessAborted } from '@understudy/waiting';
import { type Context, REPEATABLE } from './context.js';
import type { Epoch } from './epoch.js';
import { newLeaseId } from './lease-id.js';
import type { Tokens } from './tokens.js';

export interface Lease {
  readonly keeper: LeaseKeeper;
  readonly ttlSeconds: number;
  readonly epoch: Epoch;
  /** On the clock of `performance.now()`. */
  readonly youngUntilMs: number;
}

const YOUNG_MS = 10_000;
const REVOKE_MS = 1000;
const GRANT_ATTEMPTS = 5;

export class LeasePool {
  readonly #context: Context;
  readonly #tokens: Tokens;
  readonly #note: (id: bigint, ttlSeconds: number) => void;
  readonly #all = new Set<Lease>();
  /** Each with the timer that drops it. */
  readonly #idle = new Map<Lease, NodeJS.Timeout>();

  /** `note` is told the time to live of each lease, and 0 at its end. */
  constructor(context: Context, tokens: Tokens, note: (id: bigint, ttlSeconds: number) => void) {
    this.#context = context;
    this.#tokens = tokens;
    this.#note = note;
  }

  /** @throws ClientError */
  async take(ttlSeconds: number, signal: AbortSignal): Promise<Lease> {
    for (const [lease, timer] of this.#idle) {
      if (lease.ttlSeconds !== ttlSeconds || lease.keeper.lostSignal.aborted) continue;
      clearTimeout(timer);
      this.#idle.delete(lease);
      return lease;
    }
    return this.#grant(ttlSeconds, signal);
  }

  putBack(lease: Lease): void {
    const leftMs = lease.youngUntilMs - performance.now();
    if (leftMs <= 0 || this.#context.leaving.aborted || !this.#all.has(lease)) void this.drop(lease);
    else
      this.#idle.set(
        lease,
        setTimeout(() => void this.drop(lease), leftMs),
      );
  }

  /** If the cluster cannot be reached, the lease expires. */
  async drop(lease: Lease): Promise<void> {
    if (!this.#all.delete(lease)) return;
    clearTimeout(this.#idle.get(lease));
    this.#idle.delete(lease);
    const { keeper } = lease;
    const revoke = async (): Promise<void> => {
      await keeper.close();
      await this.#context.keys.lease.revoke(keeper.id, REPEATABLE).catch(() => undefined);
      this.#note(keeper.id, 0);
    };
    await this.#context.track(atMost(REVOKE_MS, revoke()));
  }

  /** A lease that is in use has a callback that still runs, so it is left to expire. */
  async close(): Promise<void> {
    await Promise.all([...this.#idle.keys()].map((lease) => this.drop(lease)));
  }

  async #grant(ttlSeconds: number, signal: AbortSignal): Promise<Lease> {
    const { lease: leases } = this.#context.keys;
    const { id, ttl } = await this.#create(ttlSeconds, signal);
    const keeper = leases.keepAlive(id, { ttl });
    const wait = linkSignals(signal, keeper.lostSignal);
    try {
      // Only a renewal tells how long the lease lasts, since the answer to the grant may have waited. The epoch is read
      // after the grant: so a lock on this lease has the epoch of the cluster that it is held in.
      const renewed = once(keeper, 'renewed', { signal: wait.signal }).catch(() => undefined);
      const [epoch] = await Promise.all([unlessAborted(this.#tokens.epoch(), wait.signal), renewed]);
      const lease = { keeper, ttlSeconds, epoch, youngUntilMs: performance.now() + YOUNG_MS };
      this.#all.add(lease);
      this.#note(id, ttl);
      return lease;
    } catch (error) {
      if (error === keeper.lostSignal.reason) return await this.#grant(ttlSeconds, signal);
      await keeper.close();
      throw error;
    } finally {
      wait.unlink();
    }
  }

  /** Each attempt has its own id, so a late one cannot bring back a lease that was revoked. */
  async #create(ttlSeconds: number, signal: AbortSignal): Promise<{ id: bigint; ttl: number }> {
    const deadlineMs = performance.now() + this.#context.timeoutMs;
    let earlier: unknown;
    for (let attempt = 1; ; attempt += 1) {
      const timeoutMs = Math.max(1, Math.ceil(deadlineMs - performance.now()));
      try {
        return await this.#context.keys.lease.grant(ttlSeconds, { id: newLeaseId(), timeoutMs, signal });
      } catch (error) {
        const { code, outcome } = error as ClientError;
        // The timeout of a later attempt is only what was left, and would mislead.
        if (code === 'DEADLINE_EXCEEDED') throw earlier ?? error;
        earlier = error;
        if (code !== 'UNAVAILABLE' || outcome !== 'unknown' || attempt === GRANT_ATTEMPTS) throw error;
      }
    }
  }
}
