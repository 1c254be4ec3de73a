/**
 * Ties proposals to the leadership whose work makes them. The scope follows the work through its promises, timers and
 * callbacks, and outlasts the leadership. Node tracks nothing until the first work has begun.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { ClusterError } from '../runtime/errors.js';

/** One run of the work of `whileLeader`. */
export interface LeaderGuard {
  /** A guarded entry is appended in this term or not at all, so it precedes every entry of a later leader. */
  readonly term: number;
  /** Once it is false, it stays false. */
  readonly stands: () => boolean;
}

export class LeaderScope {
  readonly #storage = new AsyncLocalStorage<LeaderGuard | undefined>();

  /** The guard of the calling code, if it has one. */
  get guard(): LeaderGuard | undefined {
    return this.#storage.getStore();
  }

  inside<Value>(guard: LeaderGuard, work: () => Value): Value {
    return this.#storage.run(guard, work);
  }

  /** For the replica's own work. Its timers and sockets serve all callers, so they must not inherit the guard of one. */
  outside<Value>(work: () => Value): Value {
    return this.guard === undefined ? work() : this.#storage.run(undefined, work);
  }

  /** Call it only when the replica accepts no more proposals. */
  close(): void {
    this.#storage.disable();
  }
}

export function leadershipEnded({ term }: LeaderGuard): ClusterError {
  return new ClusterError(
    'not-leader',
    `the leadership of term ${term} has ended, and its work can no longer propose. If this command needs no leadership, pass { unguarded: true }`,
  );
}
