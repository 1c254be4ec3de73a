/** The callers of this process take turns for each key, in the order in which they asked. */
import { onAbort } from '@understudy/waiting';

interface Waiter {
  resolve(): void;
  reject(reason: unknown): void;
}

export class Turns {
  /** Has a key while it is some caller's turn. */
  readonly #waiting = new Map<string, Set<Waiter>>();

  isTaken(key: string): boolean {
    return this.#waiting.has(key);
  }

  /** After this has resolved, call `pass` once. */
  async take(key: string, signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted();
    const queue = this.#waiting.get(key);
    if (queue === undefined) {
      this.#waiting.set(key, new Set());
      return;
    }
    let unlisten = (): void => undefined;
    await new Promise<void>((resolve, reject) => {
      const waiter = { resolve, reject };
      queue.add(waiter);
      unlisten = onAbort(signal, () => {
        if (queue.delete(waiter)) reject(signal?.reason);
      });
    }).finally(() => unlisten());
  }

  pass(key: string): void {
    const queue = this.#waiting.get(key);
    const [next] = queue ?? [];
    if (next === undefined) this.#waiting.delete(key);
    else queue?.delete(next);
    next?.resolve();
  }

  rejectWaiters(key: string, reason: unknown): void {
    const queue = this.#waiting.get(key);
    for (const waiter of queue ?? []) waiter.reject(reason);
    queue?.clear();
  }

  rejectAll(reason: unknown): void {
    for (const key of this.#waiting.keys()) this.rejectWaiters(key, reason);
  }
}
