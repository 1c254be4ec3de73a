/**
 * Delays flushes, and reads that are not at a revision, while a long change is between two of its steps. Reads at a
 * revision need not wait: they see the revision before the change.
 */
import { isDamagedRecord, type LongChange } from '@understudy/mvcc';
import { LongApply } from '@understudy/raft-node';

interface Waiter {
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

export class StepGate {
  #changing = false;
  #closed = false;
  /** The corrupt record that the last step has met; null if it has met none. */
  #stall: Error | null = null;
  #waiting: Waiter[] = [];

  get isChanging(): boolean {
    return this.#changing;
  }

  /** The change in the form that raft-node applies. Until its last step, `look` waits. */
  during<Result>(change: LongChange<Result>): LongApply<Result> {
    this.#changing = true;
    return new LongApply(() => {
      this.#stall = null;
      try {
        const done = change.step();
        if (done !== null) this.#changed();
        return done;
      } catch (error) {
        if (isDamagedRecord(error)) this.#stalled(error);
        throw error;
      }
    });
  }

  /**
   * Calls `read` when no long change is in progress. Rejects if the state is closed before that, or if the change waits
   * for the repair of a record, which may take any time.
   */
  async look<T>(read: () => T): Promise<T> {
    // A loop, since another change may have begun by the time this continues.
    while (this.#changing) {
      if (this.#closed) throw closedError();
      if (this.#stall !== null) throw this.#stall;
      await new Promise<void>((resolve, reject) => this.#waiting.push({ resolve, reject }));
    }
    return read();
  }

  /** A change in progress is never finished after this. */
  close(): void {
    this.#closed = true;
    for (const { reject } of this.#take()) reject(closedError());
  }

  #stalled(error: Error): void {
    this.#stall = error;
    for (const { reject } of this.#take()) reject(error);
  }

  #changed(): void {
    this.#changing = false;
    for (const { resolve } of this.#take()) resolve();
  }

  #take(): readonly Waiter[] {
    const waiting = this.#waiting;
    this.#waiting = [];
    return waiting;
  }
}

function closedError(): Error {
  return new Error('the state was closed during a change');
}
