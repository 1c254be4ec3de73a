// Timeouts for work, and waits; a signal ends both early.
import { linkSignals, onAbort } from './abort-signals.js';

/** A timer with a longer delay fires at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;

export interface TimeLimit {
  /** Aborted when the time is over, or with the given signal. */
  readonly signal: AbortSignal;
  /** To be called when the work is done. */
  readonly end: () => void;
}

export function limitTime(ms: number, follows: AbortSignal | undefined): TimeLimit {
  const { signal, abort, unlink } = linkSignals(follows);
  const cancel = after(ms, abort);
  const end = (): void => {
    cancel();
    unlink();
  };
  return { signal, end };
}

/** Waits; false if the signal came first. */
export function sleep(ms: number, signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    if (signal.aborted) {
      resolve(false);
      return;
    }
    const cancel = after(ms, () => {
      unlisten();
      resolve(true);
    });
    const unlisten = onAbort(signal, () => {
      cancel();
      resolve(false);
    });
  });
}

/** Runs `task` after a delay of any length; returns a function that cancels it. */
export function after(ms: number, task: () => void): () => void {
  let timer: ReturnType<typeof setTimeout>;
  const wait = (leftMs: number): void => {
    timer = leftMs > MAX_TIMER_MS ? setTimeout(wait, MAX_TIMER_MS, leftMs - MAX_TIMER_MS) : setTimeout(task, leftMs);
  };
  wait(ms);
  return () => clearTimeout(timer);
}

/** Resolves when the work has settled, or the time is over. The work continues, and its failure is ignored. */
export function atMost(ms: number, work: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    const cancel = after(ms, resolve);
    const end = (): void => {
      cancel();
      resolve();
    };
    work.then(end, end);
  });
}
