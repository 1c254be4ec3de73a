// Limits how many callers of one scope, such as a keyspace, work on a name at a time. Further callers wait in order.
import { onAbort } from '@understudy/waiting';
import { abortedError } from '../contracts/client-error.js';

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
  private readonly lines = new WeakMap<object, Map<string, Line>>();

  constructor(limit: number) {
    this.limit = limit;
  }

  /** The signal must not be aborted yet. @throws ClientError CANCELLED by the signal */
  async take(scope: object, name: string, signal: AbortSignal | undefined): Promise<Slot> {
    const free = this.takeIfFree(scope, name);
    if (free !== undefined) return free;
    await waitAmong(this.lineOf(scope, name).waiters, signal);
    return this.slotIn(scope, name);
  }

  takeIfFree(scope: object, name: string): Slot | undefined {
    const line = this.lineOf(scope, name);
    if (line.taken === this.limit) return undefined;
    line.taken += 1;
    return this.slotIn(scope, name);
  }

  private lineOf(scope: object, name: string): Line {
    const byName = this.lines.get(scope) ?? new Map<string, Line>();
    const line = byName.get(name) ?? { taken: 0, waiters: new Set() };
    this.lines.set(scope, byName.set(name, line));
    return line;
  }

  private slotIn(scope: object, name: string): Slot {
    const line = this.lineOf(scope, name);
    return {
      free: () => {
        const [next] = line.waiters;
        if (next !== undefined) next.admit();
        else if (line.taken > 1) line.taken -= 1;
        else this.lines.get(scope)?.delete(name);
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
