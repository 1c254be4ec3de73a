// Keeps one lease alive: renews it through any endpoint when a third of its time is over, and emits `lost` if it is
// lost. The keeper never takes a lease for alive that has expired: it counts the time from before the renewal was sent,
// so the server may hold the lease a little longer.
import type { LeaseKeepAliveResponse } from '@understudy/protocol';
import { checkedOnRead, ENDED, onAbort, sleep } from '@understudy/waiting';
import { EventEmitter } from 'events';
import { wrong } from '../contracts/arguments.js';
import { ClientError } from '../contracts/client-error.js';
import { withCode } from '../contracts/cluster-change.js';
import { emitEvent } from '../runtime/emit-event.js';
import { type KeepAliveDeps, renewOnce } from './keep-alive.js';

export interface LeaseKeeperOptions {
  /** Seconds until the lease expires, if known: without a renewal in this time, the lease counts as lost. */
  readonly ttl?: number | undefined;
  /** Closes the keeper. */
  readonly signal?: AbortSignal | undefined;
}

export interface LeaseKeeperEvents {
  /** The lease was renewed for `ttl` seconds. */
  renewed: [answer: LeaseKeepAliveResponse];
  /** The lease is gone or may be gone; the keeper has ended. */
  lost: [error: ClientError];
}

// Short leases are not renewed more often than this.
const MIN_INTERVAL_MS = 100;

/** Renews one lease until the keeper is closed or the lease is lost. */
export class LeaseKeeper extends EventEmitter<LeaseKeeperEvents> implements AsyncDisposable {
  readonly id: bigint;
  /**
   * Aborted with the error when the lease is lost, and when the keeper is closed, since it then no longer renews the
   * lease. Pass it to work that must stop without the lease. Reading `aborted` checks for expiry, so it is accurate
   * even after the event loop was blocked.
   */
  readonly lostSignal: AbortSignal;
  private readonly deps: KeepAliveDeps;
  private readonly onEnd: () => void;
  private readonly lost = new AbortController();
  private readonly stopped = new AbortController();
  private readonly unlisten: () => void;
  private readonly running: Promise<void>;
  // the first reason for which the lease counts as lost
  private error: ClientError | undefined = undefined;
  // on the clock of performance.now(); Infinity until the lease's time is known
  private expiresAtMs: number;

  /** Not for applications: use `Leases.keepAlive`. */
  constructor(deps: KeepAliveDeps, id: bigint, { ttl, signal }: LeaseKeeperOptions, onEnd: () => void) {
    super();
    if (ttl !== undefined && !(ttl >= 0)) throw wrong('ttl', ttl, 'a number of seconds');
    this.deps = deps;
    this.id = id;
    this.onEnd = onEnd;
    this.lostSignal = checkedOnRead(this.lost.signal, () => this.checkTime());
    this.expiresAtMs = ttl === undefined ? Number.POSITIVE_INFINITY : performance.now() + ttl * 1000;
    if (signal?.aborted === true) this.stopped.abort();
    this.unlisten = onAbort(signal, () => this.stopped.abort());
    this.running = this.run();
  }

  /** Stops renewing; the lease ends when its time is over or when it is revoked. */
  async close(): Promise<void> {
    this.stopped.abort(ENDED);
    await this.running;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private async run(): Promise<void> {
    const { signal } = this.stopped;
    const history = this.deps.pool.identity.signal;
    const unfollow = onAbort(history, () => this.loseNow(withCode('NOT_FOUND', history.reason)));
    // Gives the caller time to add listeners.
    await Promise.resolve();
    while (!signal.aborted) {
      const error = await this.renew();
      if (error !== undefined) this.fail(error);
    }
    unfollow();
    this.unlisten();
    this.onEnd();
    const { error } = this;
    if (error === undefined) {
      const text = 'the keeper was closed: the lease is not renewed any more';
      this.lost.abort(new ClientError('CANCELLED', text, { outcome: 'not-applied' }));
      return;
    }
    this.lost.abort(error);
    emitEvent(this, 'lost', error);
  }

  private checkTime(): void {
    if (performance.now() >= this.expiresAtMs) this.loseNow(expiredError(undefined));
  }

  private loseNow(error: ClientError): void {
    this.fail(error);
    this.lost.abort(this.error ?? error);
  }

  // What fails after `close` is no loss.
  private fail(error: ClientError): void {
    if (this.stopped.signal.aborted) return;
    this.error = error;
    this.stopped.abort();
  }

  // Renews once and waits for the next time; returns an error if the lease is lost.
  private async renew(): Promise<ClientError | undefined> {
    const { signal } = this.stopped;
    const leftMs = this.expiresAtMs - performance.now();
    if (leftMs <= 0) return expiredError(undefined);
    const timeoutMs = Math.max(1, Math.ceil(Math.min(leftMs, this.deps.options.timeoutMs)));
    const renewal = await renewOnce(this.deps, this.id, { timeoutMs, signal }).catch((error: ClientError) => error);
    if (renewal instanceof ClientError) {
      if (!renewal.retryable) return renewal;
      if (performance.now() >= this.expiresAtMs) return expiredError(renewal);
      await sleep(MIN_INTERVAL_MS, signal);
      return undefined;
    }
    const { answer, sentAtMs } = renewal;
    const { ttl } = answer;
    if (ttl <= 0) {
      return new ClientError('NOT_FOUND', 'etcdserver: requested lease not found', { outcome: 'not-applied' });
    }
    this.expiresAtMs = sentAtMs + ttl * 1000;
    // The answer was slow, or this process was paused.
    if (performance.now() >= this.expiresAtMs) return expiredError(undefined);
    emitEvent(this, 'renewed', answer);
    await sleep(Math.max(MIN_INTERVAL_MS, sentAtMs + (ttl * 1000) / 3 - performance.now()), signal);
    return undefined;
  }
}

export function expiredError(cause: ClientError | undefined): ClientError {
  return new ClientError('DEADLINE_EXCEEDED', 'the lease was not renewed in time', { outcome: 'unknown', cause });
}
