// What a held lock and a leadership have in common: the first place in a queue.
import type { QueueEntry } from './queue-entry.js';

export abstract class Ownership implements AsyncDisposable {
  protected readonly entry: QueueEntry;

  /** Not for applications: a `Client` creates the instances. */
  constructor(entry: QueueEntry) {
    this.entry = entry;
  }

  /** The owner's key, which exists as long as the lock or leadership is held. */
  get key(): string {
    return this.entry.key;
  }

  get lease(): bigint {
    return this.entry.lease;
  }

  /** A number that is greater than that of every earlier owner, so that other systems can reject a stale one. */
  get fencingToken(): number {
    return this.entry.createRevision;
  }

  /**
   * About the request that joined the queue: the Raft term of its answer, and whether it was retried. If it was, the
   * first attempt may still arrive and create the key again, so revoke a lease that you provided after the release.
   */
  get request(): { readonly raftTerm: number; readonly repeated: boolean } {
    return this.entry.request;
  }

  /** Aborted when the lock or leadership is lost: pass it to work that must stop then. */
  get lostSignal(): AbortSignal {
    return this.entry.lostSignal;
  }

  /**
   * False if the lock or leadership may be lost, or was given up. It looks at the clock, so it is right also after the
   * process was blocked or paused.
   */
  held(): boolean {
    return this.entry.isHeld;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.entry.leave();
  }
}
