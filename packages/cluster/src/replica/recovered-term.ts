/**
 * The term with which a restored or recovered replica goes on. Apps pass terms to other systems as fencing numbers, and
 * the terms that the lost cluster went on to use are unknown. But no cluster averages an election a second, so a floor
 * from the clock is above them.
 */

/** Counted from here in seconds, terms stay among V8's small integers until 2094. */
const FLOOR_EPOCH_MS = Date.UTC(2026, 0, 1);

export function recoveredTerm(lastTerm: number): number {
  return Math.max(lastTerm + 1, Math.floor((Date.now() - FLOOR_EPOCH_MS) / 1000));
}
