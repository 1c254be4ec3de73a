// A lock that one client of the cluster holds at a time, and loses if it cannot reach the cluster.
import { atMost } from '../runtime/time-limit.js';
import { Ownership } from './ownership.js';

/** `run` waits this long for the release, which then continues in the background. */
const RELEASE_MS = 1000;

/**
 * A distributed lock, held until `release`, or until its lease is lost. A process that was paused may continue although
 * another one holds the lock by now: send `fencingToken` with each write to the protected resource, and refuse lower
 * tokens there.
 */
export class Lock extends Ownership {
  /**
   * Calls `work`, and releases the lock when that has settled. The result or error is always that of `work`, also if the
   * lock was lost meanwhile or its release fails.
   */
  async run<T>(work: (lock: Lock) => T): Promise<Awaited<T>> {
    try {
      return await work(this);
    } finally {
      await atMost(RELEASE_MS, this.release());
    }
  }

  /** Releases the lock; the next in the queue gets it. */
  release(): Promise<void> {
    return this.entry.leave();
  }
}
