/** The app's locks. Callers queue in this process, and only the first of each name has a place in the cluster's queue. */
import { linkSignals } from '@understudy/waiting';
import { ClusterError } from '../contracts/cluster-error.js';
import { keyOf } from './context.js';
import { currentScopes, endScope, isActive, runInScope, type Scope } from './lock-scopes.js';
import { DEFAULT_TTL_SECONDS, type Hold, LockBusy, type LockOptions, type Locks, type RunOptions } from './locks.js';
import { Turns } from './turns.js';

export type TryLockResult<T> = { readonly acquired: true; readonly result: T } | { readonly acquired: false };

export class NamedLocks {
  readonly #locks: Locks;
  readonly #turns = new Turns();

  constructor(locks: Locks, leaving: AbortSignal) {
    this.#locks = locks;
    leaving.addEventListener('abort', () => this.#turns.rejectAll(leaving.reason));
  }

  async run<T>(name: string, work: (hold: Hold) => T, options: RunOptions): Promise<Awaited<T>> {
    const what = `the lock ${JSON.stringify(name)}`;
    const { ttlSeconds = DEFAULT_TTL_SECONDS, signal } = options;
    const scope: Scope = { owner: this, name, ttlSeconds };
    const outer = currentScopes();
    const holder = outer.find((each) => each.owner === this && each.name === name);
    await (holder === undefined ? this.#turns.take(name, signal) : this.#waitBehind(holder, what, ttlSeconds, signal));

    let hasTurn = true;
    const passTurn = (): void => {
      if (hasTurn) this.#turns.pass(name);
      hasTurn = false;
      endScope(scope);
    };
    const inScope = (hold: Hold): Promise<Awaited<T>> => {
      // A callback that has lost its lock blocks nobody.
      hold.signal.addEventListener('abort', passTurn);
      return runInScope(scope, outer, () => work(hold));
    };
    // Otherwise the timeouts of the waiters would add up.
    const onUnavailable = (error: ClusterError): void => this.#turns.rejectWaiters(name, error);
    try {
      return await this.#locks.run(keyOf('locks', name), what, inScope, { ...options, onUnavailable });
    } finally {
      passTurn();
    }
  }

  /** If the holder awaits this request, neither can ever finish. Only the time that passes hints at that. */
  async #waitBehind(holder: Scope, what: string, ttlSeconds: number, signal: AbortSignal | undefined): Promise<void> {
    const seconds = Math.max(ttlSeconds, holder.ttlSeconds);
    const text = `${what} was requested inside its own callback; locks are not reentrant (waited ${seconds} s)`;
    // Made here, so that its stack shows the request.
    const deadlock = new ClusterError('invalid-argument', text);
    const wait = linkSignals(signal);
    const timer = setTimeout(() => {
      if (isActive(holder)) wait.abort(deadlock);
    }, seconds * 1000);
    try {
      await this.#turns.take(holder.name, wait.signal);
    } finally {
      clearTimeout(timer);
      wait.unlink();
    }
  }

  async runIfFree<T>(name: string, work: (hold: Hold) => T, options: LockOptions): Promise<TryLockResult<Awaited<T>>> {
    options.signal?.throwIfAborted();
    if (this.#turns.isTaken(name)) return { acquired: false };
    try {
      return { acquired: true, result: await this.run(name, work, { ...options, kind: 'lock-if-free' }) };
    } catch (error) {
      if (error instanceof LockBusy) return { acquired: false };
      throw error;
    }
  }
}
