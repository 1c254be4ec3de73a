// How long to wait before a retry: exponential, with jitter, so that clients that lost one server do not all reconnect
// at the same time. Pure: randomness is an argument.

export interface BackoffPolicy {
  /** The upper limit of the first wait. */
  readonly baseMs: number;
  /** The upper limit of every wait. */
  readonly maxMs: number;
}

/**
 * The wait before attempt `failures + 1`, in milliseconds: random between half of and all of `base * 2^(failures - 1)`,
 * which is limited to `max`. Zero without failures.
 * @param random in [0, 1)
 */
export function backoffMs(failures: number, policy: BackoffPolicy, random: number): number {
  if (failures <= 0) return 0;
  // After 30 doublings the limit is long reached; this bound keeps the power finite.
  const ceiling = Math.min(policy.maxMs, policy.baseMs * 2 ** Math.min(failures - 1, 30));
  return ceiling / 2 + (ceiling / 2) * random;
}
