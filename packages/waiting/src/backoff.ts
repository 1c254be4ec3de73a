// Exponential backoff: how long to wait before a retry. Pure: randomness is an argument.

export interface BackoffPolicy {
  /** The delay after the first failure. */
  readonly baseMs: number;
  /** The longest delay. */
  readonly maxMs: number;
  /** Each further failure multiplies the delay by this. Default 2. */
  readonly factor?: number;
}

/**
 * The delay after `failures` consecutive failures; zero if there were none.
 * @param random in [0, 1), for jitter: it scales the delay to between 50% and 100%, so that processes that lost the same
 * server do not all reconnect at once. By default there is no jitter.
 */
export function backoffMs(failures: number, { baseMs, maxMs, factor = 2 }: BackoffPolicy, random = 1): number {
  if (failures <= 0) return 0;
  // The bound on the exponent keeps the power finite.
  const ceiling = Math.min(maxMs, baseMs * factor ** Math.min(failures - 1, 30));
  return ceiling / 2 + (ceiling / 2) * random;
}
