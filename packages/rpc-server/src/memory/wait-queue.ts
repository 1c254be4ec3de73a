/** The calls that wait for one area of the budget. Connections take turns, and each one's calls are served in order. */
import type { ConnectionMemory } from './connection-memory.js';

export interface Waiter {
  readonly connection: ConnectionMemory;
  readonly bytes: number;
  /** Must take the bytes before it returns. */
  grant(): void;
}

/** `share`: the connection holds too much, so others may pass it. `budget`: nobody may pass. */
export type Shortage = 'share' | 'budget' | null;

export class WaitQueue {
  /** In the order of their turns. No set is empty. */
  readonly #byConnection = new Map<ConnectionMemory, Set<Waiter>>();
  readonly #shortageOf: (waiter: Waiter) => Shortage;
  /** True while the next waiter lacks memory that other connections hold. */
  isBlocked = false;

  constructor(shortageOf: (waiter: Waiter) => Shortage) {
    this.#shortageOf = shortageOf;
  }

  has(connection: ConnectionMemory): boolean {
    return this.#byConnection.has(connection);
  }

  add(waiter: Waiter): void {
    const { connection } = waiter;
    this.#byConnection.set(connection, (this.#byConnection.get(connection) ?? new Set()).add(waiter));
    this.isBlocked ||= this.#shortageOf(waiter) === 'budget';
  }

  delete(waiter: Waiter): void {
    const waiters = this.#byConnection.get(waiter.connection);
    if (waiters?.delete(waiter) === true && waiters.size === 0) this.#byConnection.delete(waiter.connection);
  }

  /** Grants what fits. */
  serve(): void {
    this.isBlocked = false;
    // The loop also visits a connection that it has moved to the end.
    for (const [connection, waiters] of this.#byConnection) {
      const first = waiters.values().next().value as Waiter;
      const shortage = this.#shortageOf(first);
      if (shortage === 'share') continue;
      if (shortage === 'budget') {
        this.isBlocked = true;
        return;
      }
      waiters.delete(first);
      this.#byConnection.delete(connection);
      if (waiters.size > 0) this.#byConnection.set(connection, waiters);
      first.grant();
    }
  }
}
