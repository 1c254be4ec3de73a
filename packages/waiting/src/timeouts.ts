// Timeouts and waits of any length. A timeout ends the wait, and never cancels the work.
import { linkSignals, onAbort } from './signals.js';

/** A timer with a longer delay (about 25 days) fires at once. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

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

/**
 * Settles like `work`, unless `timeoutMs` passes first: then it settles with what `onTimeout` returns or throws, by
 * default with undefined, and a later rejection of `work` is ignored. An undefined `timeoutMs` means no limit.
 */
export function withTimeout<T, Fallback = undefined>(
  work: Promise<T>,
  timeoutMs: number | undefined,
  onTimeout?: () => Fallback,
): Promise<T | NoInfer<Fallback>> {
  if (timeoutMs === undefined || timeoutMs > MAX_TIMER_MS) return work;
  return new Promise((resolve, reject) => {
    const expire = (): void => {
      try {
        resolve(onTimeout?.() as Fallback);
      } catch (error) {
        reject(error);
      }
    };
    const timer = setTimeout(expire, Math.max(0, timeoutMs));
    work.finally(() => clearTimeout(timer)).then(resolve, reject);
  });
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
