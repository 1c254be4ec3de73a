/**
 * Which running lock callbacks have started the present task. That does not show whether they await it. The tracking slows
 * every promise of the process, so it is on only while a callback holds a lock.
 */
import { AsyncLocalStorage } from 'node:async_hooks';

export interface Scope {
  readonly owner: object;
  readonly name: string;
  readonly ttlSeconds: number;
}

/** Work that a callback has started keeps the scope after that has ended. */
const inherited = new AsyncLocalStorage<readonly Scope[]>();
const active = new Set<Scope>();

export function currentScopes(): Scope[] {
  return inherited.getStore()?.filter(isActive) ?? [];
}

export function isActive(scope: Scope): boolean {
  return active.has(scope);
}

/** The scope is active until `work` has settled, or `endScope` is called. */
export async function runInScope<T>(scope: Scope, outer: readonly Scope[], work: () => T): Promise<Awaited<T>> {
  active.add(scope);
  try {
    return await inherited.run([...outer, scope], work);
  } finally {
    endScope(scope);
  }
}

export function endScope(scope: Scope): void {
  if (active.delete(scope) && active.size === 0) inherited.disable();
}

/** For background work: no lock waits for it, so its requests are not nested. */
export function outsideLocks<T>(start: () => T): T {
  return currentScopes().length === 0 ? start() : inherited.run([], start);
}
