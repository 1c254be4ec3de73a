// Limits how long a promise is awaited. The work itself is not cancelled.

/** A timer with a longer delay (about 25 days) would fire at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;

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
