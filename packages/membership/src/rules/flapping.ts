/**
 * A voter that keeps falling silent hurts the cluster, though none of its silences lasts long enough for a swap. It is
 * flapping from its third fall in a row until it has not fallen for a whole window.
 */
import type { Policy } from '../policy/policy.js';
import type { MemberView } from '../view/cluster-view.js';

/** This many falls in a row, each within a window of the one before, count as flapping. */
const FLAPPING_FALLS = 3;
/**
 * The window, in stabilization times; at least a minute, so that a short stabilization time does not hide the flapping.
 */
const WINDOW_STABILIZATIONS = 6;
const MIN_WINDOW_MS = 60_000;

function windowOf({ stabilizationTimeMs }: Policy): number {
  return Math.max(MIN_WINDOW_MS, stabilizationTimeMs * WINDOW_STABILIZATIONS);
}

/** When the member's last outage leaves the window. Until then it may be about to flap too. */
export function steadyFrom({ track }: MemberView, policy: Policy): number {
  return (track.falls.at(-1) ?? Number.NEGATIVE_INFINITY) + windowOf(policy);
}

/** When the member stops counting as flapping if it has no further outage; null if it is not flapping. */
export function flappingUntil({ track }: MemberView, policy: Policy, nowMs: number): number | null {
  if (track.falls.length < FLAPPING_FALLS) return null;
  const windowMs = windowOf(policy);
  let nextMs = nowMs;
  let inARow = 0;
  for (const fallMs of [...track.falls].reverse()) {
    if (nextMs - fallMs >= windowMs) break;
    nextMs = fallMs;
    inARow++;
  }
  return inARow < FLAPPING_FALLS ? null : (track.falls.at(-1) as number) + windowMs;
}

const DAY_MS = 86_400_000;
const FIRST_BACKOFF_MS = 300_000;
const BACKOFF_FACTOR = 4;

/**
 * Until when no healthy voter gives its vote to this member; null if one may now. From the third outage within a day,
 * the wait grows with each, until it outlasts the time between two. Repairs do not wait for it.
 */
export function moveBackoffUntil({ track: { falls } }: MemberView, nowMs: number): number | null {
  const lastMs = falls.at(-1) ?? 0;
  const repeats = falls.filter((fallMs) => lastMs - fallMs < DAY_MS).length - FLAPPING_FALLS;
  const untilMs = lastMs + Math.min(DAY_MS, FIRST_BACKOFF_MS * BACKOFF_FACTOR ** repeats);
  return repeats >= 0 && nowMs < untilMs ? untilMs : null;
}
