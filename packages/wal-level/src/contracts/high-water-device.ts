/** The device of the high-water record, and the clock of the log. A simulator replaces both. */
import type { Done } from '@understudy/store';
import type { HighWaterSlot } from '../records/high-water.js';

export interface HighWaterDevice {
  /** The content of both slots when the device was opened; null if neither existed. */
  readonly initial: Uint8Array | null;
  /**
   * Overwrites the beginning of a slot. Once `done` is called, the bytes survive a crash of the process, and with
   * `durable` also a power cut; otherwise the device syncs them within its lag.
   */
  write(slot: HighWaterSlot, bytes: Uint8Array, durable: boolean, done: Done): void;
  /** `report` is called at most once, if a sync in the background fails. */
  onFailure(report: (error: Error) => void): void;
  /** Syncs the remaining bytes. */
  close(done: Done): void;
}

export interface Scheduler {
  /** Milliseconds since any fixed point; never decreases. */
  now(): number;
  /** Runs `task` after the current one, before any external event. */
  defer(task: () => void): void;
  /** Runs `task` after a delay; the returned function cancels it. */
  after(delayMs: number, task: () => void): () => void;
}

export const systemScheduler: Scheduler = {
  now: () => performance.now(),
  // `queueMicrotask` creates an async resource for each call.
  defer: (task) => void Promise.resolve().then(task),
  after: (delayMs, task) => {
    const timer = setTimeout(task, delayMs);
    // A pending sync must not keep an otherwise idle process alive.
    timer.unref();
    return () => clearTimeout(timer);
  },
};
