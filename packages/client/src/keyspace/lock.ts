// A lock that one client of the cluster holds at a time, and loses if it cannot reach the cluster.
import { Ownership } from './ownership.js';

/**
 * A distributed lock, held until `release`, or until its lease is lost. A process that was paused may continue although
 * another one holds the lock by now. So write keys through this handle or in `run`, which guards them. To another system,
 * send `fencingToken` with each write, and refuse lower tokens there.
 */
export class Lock extends Ownership {
  /**
   * Calls `work`, and releases the lock when that has settled. The result or error is always that of `work`, also if the
   * lock was lost meanwhile or its release fails. Closing the client does not release it before.
   *
   * Except in a browser, the client's writes from `work` are guarded as `put` is. So are those of the timers and promises
   * that it starts, until the cluster confirms the release.
   */
  run<T>(work: (lock: Lock) => T): Promise<Awaited<T>> {
    return this.runGuarded(work, true);
  }

  /** Releases the lock; the next in the queue gets it. */
  release(): Promise<void> {
    return this.entry.leave();
  }
}
