/** Runs a callback while a lock or a leadership of the client is held. The client guards the callback's writes. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { ClientError, Leadership, Lock, OwnershipOptions } from '@understudy/client';
import { checkedOnRead, linkSignals, onAbort } from '@understudy/waiting';
import { ClusterError } from '../contracts/cluster-error.js';
import type { Context } from './context.js';
import type { Lease, LeasePool } from './lease-pool.js';
import type { Tokens } from './tokens.js';

/** What the callback of a lock or a leader gets. */
export interface Hold {
  /** Greater than that of every earlier holder. Send it with each write to another system, which refuses lower ones. */
  readonly token: number;
  /** Aborted when the hold may be lost, and when this copy leaves. Reading `aborted` looks at the clock. */
  readonly signal: AbortSignal;
  /** False once another copy may hold it. It looks at the clock, so it is right also after a block or a pause. */
  readonly held: () => boolean;
}

export interface LockOptions {
  /** How long the lock outlasts a holder that is frozen or cut off, from 2 to 3,600. Default 10. */
  readonly ttlSeconds?: number | undefined;
  /** Ends the wait with its reason. It has no effect once the callback has begun. */
  readonly signal?: AbortSignal | undefined;
}

export interface RunOptions extends LockOptions {
  /** Ends the wait too, and is passed on to the callback's signal. */
  readonly ends?: AbortSignal;
  /** Default `lock`. `lock-if-free` throws `LockBusy` instead of waiting. A `leadership` never frees its work. */
  readonly kind?: 'lock' | 'lock-if-free' | 'leadership';
  /** Called with the error if the cluster fails the request. */
  readonly onUnavailable?: (error: ClusterError) => void;
}

export class LockBusy extends Error {}

export const DEFAULT_TTL_SECONDS = 10;

interface Taken {
  readonly lock: Lock | Leadership;
  readonly lease: Lease;
  readonly token: number;
}

export class Locks {
  readonly #context: Context;
  readonly #leases: LeasePool;
  readonly #tokens: Tokens;

  constructor(context: Context, leases: LeasePool, tokens: Tokens) {
    this.#context = context;
    this.#leases = leases;
    this.#tokens = tokens;
  }

  /** `what` names the lock in errors. */
  async run<T>(key: string, what: string, work: (hold: Hold) => T, options: RunOptions): Promise<Awaited<T>> {
    const stop = linkSignals(this.#context.leaving, options.ends);
    const wait = options.signal === undefined ? stop : linkSignals(stop.signal, options.signal);
    try {
      const taken = await this.#take(key, what, options, wait.signal);
      const unlisten = this.#tokens.onSuperseded(taken.token, () => {
        stop.abort(new ClusterError('lost', `a second cluster has given out higher tokens than that of ${what}`));
      });
      try {
        return await taken.lock.run(async () => {
          try {
            wait.signal.throwIfAborted();
            return await work(holdOf(taken, what, stop));
          } finally {
            unlisten();
          }
        });
      } finally {
        await this.#returnLease(taken);
      }
    } finally {
      wait.unlink();
      stop.unlink();
    }
  }

  async #take(key: string, what: string, options: RunOptions, signal: AbortSignal): Promise<Taken> {
    const { explain } = this.#context;
    const { ttlSeconds = DEFAULT_TTL_SECONDS, kind, onUnavailable } = options;
    for (;;) {
      signal.throwIfAborted();
      let lease: Lease | undefined;
      try {
        lease = await this.#leases.take(ttlSeconds, signal);
        const lock = await this.#request(key, kind, { lease: lease.keeper.id, signal });
        if (lock === undefined) {
          this.#leases.putBack(lease);
          break;
        }
        const hasValidEpoch = lock.request.raftTerm === lease.epoch.raftTerm;
        const isValid = hasValidEpoch && lock.held() && !lease.keeper.lostSignal.aborted;
        const token = isValid ? this.#tokens.issue(lease.epoch, lock.fencingToken) : undefined;
        if (token !== undefined) return { lock, lease, token };
        await this.#leases.drop(lease);
      } catch (error) {
        if (lease !== undefined) void this.#leases.drop(lease);
        signal.throwIfAborted();
        // The lease or the generation has ended during the wait, and the next lease gets a new place in the queue.
        const { code, outcome, clusterChange } = error as ClientError;
        if (code === 'NOT_FOUND' || clusterChange !== undefined) continue;
        // An attempt without an answer ends with its lease.
        if (kind === 'lock-if-free' && lease !== undefined && code === 'UNAVAILABLE' && outcome === 'unknown') continue;
        const failure = explain(`${what} was not taken`, error);
        onUnavailable?.(failure);
        throw failure;
      }
    }
    throw new LockBusy();
  }

  #request(key: string, kind: RunOptions['kind'], options: OwnershipOptions): Promise<Lock | Leadership | undefined> {
    const { keys } = this.#context;
    if (kind === 'leadership') return keys.election.campaign(key, '', options);
    return kind === 'lock-if-free' ? keys.tryLock(key, options) : keys.lock(key, options);
  }

  async #returnLease({ lock, lease }: Taken): Promise<void> {
    const drop = (): Promise<void> => this.#leases.drop(lease);
    // The first attempt of a repeated request may still arrive, and would hold the lock for as long as the lease lives.
    if (lock.lostSignal.aborted || lock.request.repeated) await drop();
    // This joins the release that `run` has begun.
    else void lock[Symbol.asyncDispose]().then(() => this.#leases.putBack(lease), drop);
  }
}

/** To be called in the scope of the callback: the listeners of its signal are guarded too, whoever aborts it. */
function holdOf({ lock, token }: Taken, what: string, stop: AbortController): Hold {
  const { lostSignal } = lock;
  const ended = new AbortController();
  onAbort(
    stop.signal,
    AsyncLocalStorage.bind(() => ended.abort(stop.signal.reason)),
  );
  lostSignal.addEventListener('abort', () => {
    stop.abort(new ClusterError('lost', `${what} may be another copy's by now`, lostSignal.reason));
  });
  const held = (): boolean => lock.held();
  // `held` looks at the clock, and calls that listener if the time is over.
  return { token, signal: checkedOnRead(ended.signal, held), held };
}
