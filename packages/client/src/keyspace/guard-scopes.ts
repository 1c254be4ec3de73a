// Which locks and leaderships guard the code that runs now: those whose callbacks have started it, also through timers and
// promises. A platform without asynchronous storage, such as a browser, has no scopes.
import type { Guard } from './guard.js';

export interface Condition {
  /** Identifies the client whose writes are guarded. */
  readonly client: object;
  readonly guard: Guard;
  /** True for the callback of a lock, whose work is free after a confirmed release. */
  readonly endsWithRelease: boolean;
}

/** The part of Node's `AsyncLocalStorage` that is used. */
export interface ScopeStorage {
  run<T>(conditions: readonly Condition[], work: () => T): T;
  getStore(): readonly Condition[] | undefined;
  disable(): void;
}

/** Calls `work` in a given scope. */
export type InScope = <T>(work: () => T) => T;

const NONE: readonly Condition[] = [];

export function applies({ guard, endsWithRelease }: Condition): boolean {
  return !(endsWithRelease && guard.isReleased);
}

export class GuardScopes {
  private readonly storage: ScopeStorage | undefined;
  // The number of scopes whose own condition applies. At 0 the storage is off, since it slows every promise in Node 22.
  private applying = 0;

  constructor(storage: ScopeStorage | undefined) {
    this.storage = storage;
  }

  /** The conditions of all clients for the code that runs now. */
  current(): readonly Condition[] {
    return this.applying === 0 ? NONE : (this.storage?.getStore()?.filter(applies) ?? NONE);
  }

  /** `current` and one more, which replaces an earlier hold of the same lock: work may take a lost lock again. */
  currentWith(added: Condition): readonly Condition[] {
    const isOther = ({ client, guard }: Condition): boolean =>
      client !== added.client || guard.queue !== added.guard.queue;
    return [...this.current().filter(isOther), added];
  }

  /** Opens a scope inside the present one. */
  open(added: Condition): InScope {
    const conditions = this.currentWith(added);
    this.applying += 1;
    if (added.endsWithRelease) {
      added.guard.onRelease(() => {
        this.applying -= 1;
        if (this.applying === 0) this.storage?.disable();
      });
    }
    return (work) => this.run(conditions, work);
  }

  /** The present scope, for a callback that a shared connection will call. */
  capture(): InScope {
    const conditions = this.current();
    return (work) => this.run(conditions, work);
  }

  /** For the events of a whole client, which belong to no callback, whichever call has caused them. */
  outside<T>(work: () => T): T {
    return this.run(NONE, work);
  }

  private run<T>(conditions: readonly Condition[], work: () => T): T {
    return this.applying === 0 || this.storage === undefined ? work() : this.storage.run(conditions, work);
  }
}
