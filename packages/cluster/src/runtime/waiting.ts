/** Limits on waiting, and pauses between retries. */

/** A timer with a longer delay would fire at once. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

/** Resolves with undefined if `work` takes longer. The work is not cancelled. */
export function withTimeout<Result>(work: Promise<Result>, timeoutMs: number): Promise<Result | undefined> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => resolve(undefined), Math.max(0, timeoutMs));
    work.finally(() => clearTimeout(timer)).then(resolve, reject);
  });
}

/** Resolves with null as soon as `signal` aborts. The work is not cancelled. */
export function unlessAborted<Result>(work: Promise<Result>, signal: AbortSignal | undefined): Promise<Result | null> {
  return new Promise((resolve, reject) => {
    const aborted = (): void => resolve(null);
    if (signal?.aborted) aborted();
    signal?.addEventListener('abort', aborted);
    work.then(resolve, reject).finally(() => signal?.removeEventListener('abort', aborted));
  });
}

/** The pause after one or more consecutive failures. `random`, from 0 to 1, shortens it by up to half. */
export function backoffMs(failures: number, { baseMs, maxMs }: Record<'baseMs' | 'maxMs', number>, random = 1): number {
  return (Math.min(maxMs, baseMs * 2 ** (failures - 1)) * (1 + random)) / 2;
}
