/**
 * When a voter is too slow to keep its vote, and which learner is faster. Only writes show either. A slow voter needs
 * over an election timeout for a write, and a fast learner at most half of one, so equal machines never swap.
 */
import type { Policy } from '../policy/policy.js';
import type { MemberHealth } from '../view/member-health.js';

export function staysSlow({ slowForMs = 0 }: MemberHealth, policy: Pick<Policy, 'failoverAfterMs'>): boolean {
  return slowForMs >= policy.failoverAfterMs;
}

/** How a member has stored the latest writes; `unproven` if there were none, or if it is between the limits. */
export function paceOf(track: MemberHealth, electionTimeoutMs: number): 'fast' | 'slow' | 'unproven' {
  const { writeRoundsMs = [], lookedAtMs, roundStartedAtMs } = track;
  if (writeRoundsMs.length === 0) return 'unproven';
  const longestMs = Math.max(...writeRoundsMs, lookedAtMs - roundStartedAtMs);
  if (longestMs >= electionTimeoutMs) return 'slow';
  return longestMs <= electionTimeoutMs / 2 ? 'fast' : 'unproven';
}

/** Until when a learner may prove to be fast, before another machine is tried. */
export function paceDueAt({ closeSinceMs }: MemberHealth, policy: Policy): number {
  return (closeSinceMs ?? Number.POSITIVE_INFINITY) + policy.failoverAfterMs;
}
