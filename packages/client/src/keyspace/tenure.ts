// Whether an entry still has its place, as far as its lease, the clock and the client tell. Most locks are released
// within milliseconds, so the entry's own lease gets a keeper only when a renewal is due.
import { after, checkedOnRead, onAbort } from '@understudy/waiting';
import type { ClientError } from '../contracts/client-error.js';
import { withCode } from '../contracts/cluster-change.js';
import { expiredError, type LeaseKeeper } from '../leases/lease-keeper.js';
import type { Leases } from '../leases/leases.js';
import { isFresh, type LockLease, LockLeases } from '../leases/lock-leases.js';
import type { Keys } from './keys.js';

export class Tenure {
  /** Set after a slow grant: the remaining time of the lease is known only from a renewal. */
  readonly renewed: Promise<unknown> | undefined;
  /** The listeners of `lostSignal` are work of the owner's callback, wherever the loss is noticed. */
  inListenerScope = (abort: () => void): void => abort();
  private readonly leases: Leases;
  private readonly lost = new AbortController();
  private checkedSignal: AbortSignal | undefined = undefined;
  // the entry's own lease until it has a keeper
  private unkept: LockLease | undefined = undefined;
  // the signals of the keepers in this client that renew the lease
  private readonly keepers = new Set<AbortSignal>();
  // undefined once the place is lost or given up
  private cleanups: Set<() => void> | undefined = new Set();

  constructor({ lease: leases, clusterSignal }: Keys, id: bigint, own: LockLease | undefined) {
    this.leases = leases;
    const { closed } = LockLeases.of(leases);
    this.onSignal(closed, () => this.lose(closed.reason));
    this.onSignal(clusterSignal, () => this.lose(withCode('NOT_FOUND', clusterSignal.reason)));
    if (own === undefined) {
      // The caller may have keepers for its lease, and may start them later.
      for (const keeper of leases.keepersOf(id)) this.follow(keeper);
      this.onEnd(leases.onKeeper(id, (keeper) => this.follow(keeper)));
    } else if (isFresh(own)) {
      this.unkept = own;
      // Within the first third of its time, and at random, so that the renewals of many waiters are spread evenly.
      const delayMs = (secondsLeft(own) - (own.grantedTtl * 2) / 3) * 1000 * Math.random();
      this.onEnd(after(delayMs, () => this.keepAlive(own)));
    } else {
      this.renewed = new Promise((resolve) => this.startKeeper(id, own.grantedTtl).once('renewed', resolve));
    }
  }

  /** Aborted when a loss is noticed. */
  get signal(): AbortSignal {
    return this.lost.signal;
  }

  /** The same signal, but reading it looks at the clock. */
  get lostSignal(): AbortSignal {
    this.checkedSignal ??= checkedOnRead(this.lost.signal, () => this.checkClock());
    return this.checkedSignal;
  }

  get isHeld(): boolean {
    this.checkClock();
    return this.cleanups !== undefined;
  }

  /** False if only a keeper or the client was closed: the lease is no longer renewed then, but the key still exists. */
  get isLost(): boolean {
    return !this.isHeld && this.wasLost;
  }

  /** Like `isLost`, without a look at the clock. */
  get wasLost(): boolean {
    return this.signal.aborted && (this.signal.reason as ClientError).code !== 'CANCELLED';
  }

  onEnd(cleanup: () => void): void {
    if (this.cleanups === undefined) cleanup();
    else this.cleanups.add(cleanup);
  }

  lose(reason: unknown): void {
    if (this.cleanups === undefined) return;
    this.end();
    this.inListenerScope(() => this.lost.abort(reason));
  }

  /** Stops tracking the lock; `lostSignal` no longer fires. */
  end(): void {
    const { cleanups = [] } = this;
    this.cleanups = undefined;
    for (const cleanup of cleanups) cleanup();
  }

  private checkClock(): void {
    if (this.unkept !== undefined && secondsLeft(this.unkept) === 0) this.lose(expiredError(undefined));
    // A keeper whose time is over aborts its signal when that is read, and `follow` hears of it.
    for (const { aborted } of this.keepers) if (aborted) return;
  }

  private keepAlive(own: LockLease): void {
    this.unkept = undefined;
    this.startKeeper(own.id, secondsLeft(own));
  }

  private startKeeper(id: bigint, ttl: number): LeaseKeeper {
    const keeper = this.leases.keepAlive(id, { ttl });
    this.follow(keeper);
    this.onEnd(() => void keeper.close());
    return keeper;
  }

  // The place is lost with the lease, and when the last keeper is closed.
  private follow({ lostSignal }: LeaseKeeper): void {
    this.keepers.add(lostSignal);
    this.onSignal(lostSignal, () => {
      this.keepers.delete(lostSignal);
      const reason: ClientError = lostSignal.reason;
      if (this.keepers.size === 0 || reason.code !== 'CANCELLED') this.lose(reason);
    });
  }

  private onSignal(signal: AbortSignal, callback: () => void): void {
    if (signal.aborted) {
      callback();
      return;
    }
    const unlisten = onAbort(signal, () => {
      this.cleanups?.delete(unlisten);
      callback();
    });
    this.onEnd(unlisten);
  }
}

function secondsLeft({ sinceMs, grantedTtl }: LockLease): number {
  return Math.max(0, grantedTtl - (performance.now() - sinceMs) / 1000);
}
