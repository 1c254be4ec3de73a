/** The app's locks. Callers queue in this process, and only the first of each name has a place in the cluster's queue. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { ClusterError } from '../contracts/cluster-error.js';
import { keyOf } from './context.js';
import { type Hold, LockBusy, type LockOptions, type Locks, type RunOptions } from './locks.js';
import { Turns } from './turns.js';

export type TryLockResult<T> = { readonly acquired: true; readonly result: T } | { readonly acquired: false };

interface Scope {
  readonly owner: NamedLocks;
  readonly name: string;
  /** Work that the callback has started keeps the scope after the callback has settled. */
  isActive: boolean;
}

const scopes = new AsyncLocalStorage<readonly Scope[]>();

/** For background work: no lock waits for it, so its requests are not nested. */
export function outsideLocks<T>(start: () => T): T {
  return scopes.getStore() === undefined ? start() : scopes.run([], start);
}

export class NamedLocks {
  readonly #locks: Locks;
  readonly #turns = new Turns();

  constructor(locks: Locks, leaving: AbortSignal) {
    this.#locks = locks;
    leaving.addEventListener('abort', () => this.#turns.rejectAll(leaving.reason));
  }

  async run<T>(name: string, work: (hold: Hold) => T, options: RunOptions): Promise<Awaited<T>> {
    const what = `the lock ${JSON.stringify(name)}`;
    const outer = scopes.getStore()?.filter(({ isActive }) => isActive) ?? [];
    if (outer.some((scope) => scope.owner === this && scope.name === name)) {
      throw new ClusterError(
        'invalid-argument',
        `${what} was requested inside its own callback; locks are not reentrant`,
      );
    }
    await this.#turns.take(name, options.signal);

    const scope: Scope = { owner: this, name, isActive: true };
    let hasTurn = true;
    const passTurn = (): void => {
      if (hasTurn) this.#turns.pass(name);
      hasTurn = false;
      scope.isActive = false;
    };
    const inScope = async (hold: Hold): Promise<Awaited<T>> => {
      // A callback that has lost its lock blocks nobody.
      hold.signal.addEventListener('abort', passTurn);
      try {
        return await scopes.run([...outer, scope], work, hold);
      } finally {
        scope.isActive = false;
      }
    };
    // Otherwise the timeouts of the waiters would add up.
    const onUnavailable = (error: ClusterError): void => this.#turns.rejectWaiters(name, error);
    try {
      return await this.#locks.run(keyOf('locks', name), what, inScope, { ...options, onUnavailable });
    } finally {
      passTurn();
    }
  }

  async runIfFree<T>(name: string, work: (hold: Hold) => T, options: LockOptions): Promise<TryLockResult<Awaited<T>>> {
    options.signal?.throwIfAborted();
    if (this.#turns.isTaken(name)) return { acquired: false };
    try {
      return { acquired: true, result: await this.run(name, work, { ...options, ifFree: true }) };
    } catch (error) {
      if (error instanceof LockBusy) return { acquired: false };
      throw error;
    }
  }
}
