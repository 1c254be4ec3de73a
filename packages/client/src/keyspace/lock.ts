// A lock that one client of the cluster holds at a time, and loses if it cannot reach the cluster.
import { Ownership } from './ownership.js';

/**
 * A distributed lock, held until `release`, or until its lease is lost. A process that was paused may continue although
 * another one holds the lock by now: send `fencingToken` with each write to the protected resource, and refuse lower
 * tokens there.
 */
export class Lock extends Ownership {
  /**
   * Calls `work`, and releases the lock when that has settled. The result or error is always that of `work`, also if the
   * lock was lost meanwhile or its release fails. Closing the client does not release it before.
   */
  async run<T>(work: (lock: Lock) => T): Promise<Awaited<T>> {
    return await this.entry.use(() => work(this));
  }

  /** Releases the lock; the next in the queue gets it. */
  release(): Promise<void> {
    return this.entry.leave();
  }
}
