// Limits how many callers of one keyspace work on a name at a time; further callers wait here, in order.
import { abortedError } from '../contracts/client-error.js';
import { onAbort } from '../runtime/abort-signals.js';
import type { Keyspace } from './keyspace.js';

interface Waiter {
  admit(): void;
  reject(error: unknown): void;
}

interface Line {
  // 1 <= taken <= limit
  taken: number;
  readonly waiters: Set<Waiter>;
}

export interface Slot {
  /** To be called once. */
  readonly free: () => void;
  readonly rejectWaiters: (error: unknown) => void;
}

export class Slots {
  private readonly limit: number;
  private readonly lines = new WeakMap<Keyspace, Map<string, Line>>();

  constructor(limit: number) {
    this.limit = limit;
  }

  /** The signal must not be aborted yet. @throws ClientError CANCELLED by the signal */
  async take(keyspace: Keyspace, name: string, signal: AbortSignal | undefined): Promise<Slot> {
    const byName = this.lines.get(keyspace) ?? new Map<string, Line>();
    const line = byName.get(name) ?? { taken: 0, waiters: new Set() };
    this.lines.set(keyspace, byName.set(name, line));
    if (line.taken < this.limit) line.taken += 1;
    else await waitAmong(line.waiters, signal);
    return {
      free: () => {
        const [next] = line.waiters;
        if (next !== undefined) next.admit();
        else if (line.taken > 1) line.taken -= 1;
        else byName.delete(name);
      },
      rejectWaiters: (error) => {
        for (const waiter of line.waiters) waiter.reject(error);
      },
    };
  }
}

function waitAmong(waiters: Set<Waiter>, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    const leave = (settle: () => void): void => {
      waiters.delete(waiter);
      unlisten?.();
      settle();
    };
    const waiter: Waiter = { admit: () => leave(resolve), reject: (error) => leave(() => reject(error)) };
    const unlisten = signal && onAbort(signal, () => waiter.reject(abortedError(signal, 'not-applied', undefined)));
    waiters.add(waiter);
  });
}
