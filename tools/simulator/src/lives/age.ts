/** How old a cluster is when a life begins: most counters are just below a limit, and pass it during the life. */
import type { Origin } from '../checks/origin.js';
import type { Random } from '../random.js';

export interface Age extends Origin {
  /** The number of the first segment of each voter's log. */
  readonly segment: number;
  /** How often each voter has started. */
  readonly starts: number;
}

/** Of small integers in V8, of 32 bits with and without a sign, and of some encodings. */
const LIMITS = [2 ** 16, 2 ** 21, 2 ** 30, 2 ** 31, 2 ** 32, 2 ** 32, 10 ** 10, 2 ** 49];
const DAY_MS = 86_400_000;
/** A machine without a battery, the present, and the years 2038 and 2106. */
const EPOCHS_MS = [DAY_MS, 1_700_000_000_000, 1_000 * 2 ** 31, 1_000 * 2 ** 32];
const UPTIMES_MS = [0, 0, 2 ** 31, 2 ** 32, 3_650 * DAY_MS];
/** The time in which a clock passes its limit. */
const SOON_MS = 20_000;
/** Between a machine's time of day and the true one. */
export const MAX_SKEW_MS = 2_000;

export function drawAge(random: Random): Age {
  const below = (most: number): number => random.pick(LIMITS) - random.integer(0, most);
  return { index: below(60), term: below(2), revision: below(30), segment: below(1), starts: below(3) };
}

export function drawEpochMs(random: Random): number {
  return random.pick(EPOCHS_MS) - random.below(SOON_MS);
}

/** For a machine of a fleet whose time of day begins at `epochMs`. */
export function drawClocks(random: Random, epochMs: number): { epochMs: number; uptimeMs: number } {
  return {
    epochMs: epochMs + random.integer(-MAX_SKEW_MS, MAX_SKEW_MS),
    uptimeMs: Math.max(0, random.pick(UPTIMES_MS) - random.below(SOON_MS)),
  };
}
