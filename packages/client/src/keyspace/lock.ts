// A lock that one client of the cluster holds at a time, and loses if it cannot reach the cluster.
import { Ownership } from './ownership.js';

/**
 * Held until `release`, or until its lease is lost. A process that was paused may continue although another one holds
 * the lock by now: send `fencingToken` with each write to the protected resource, and refuse lower tokens there.
 */
export class Lock extends Ownership {
  /** Releases the lock; the next in the queue gets it. */
  release(): Promise<void> {
    return this.entry.leave();
  }
}
