/**
 * When a silence has consequences. A swap depends on the present unbroken silence. A removal depends on the down-time,
 * which short answers do not end. All parts of the planner take these moments from here.
 */
import { formatAge } from '../policy/duration.js';
import type { Policy } from '../policy/policy.js';
import { isAutomations, MemberRole, type MemberView } from '../view/cluster-view.js';

/**
 * An activated standby gets this many election timeouts to begin, on top of the silence that any other member may have.
 */
const ELECTION_TIMEOUTS_TO_BEGIN = 10;

/**
 * When the member will have been silent without a break for `failoverAfterMs`; null while it answers. A voter that
 * never started counts as silent only after `learnerStallMs`: whoever added it may be about to start it.
 */
export function failoverDueAt(member: MemberView, policy: Policy): number | null {
  if (member.answers || member.track.quietSinceMs === null) return null;
  const dueAtMs = member.track.quietSinceMs + policy.failoverAfterMs;
  const awaited = member.role === MemberRole.Voter && !member.started && !member.lost;
  return awaited ? Math.max(dueAtMs, member.addedAtMs + policy.learnerStallMs) : dueAtMs;
}

/**
 * When a standby may be activated in place of this voter; null while the voter answers. By default the standby copies
 * the data during the last two thirds of the wait. A voter that has shut down cleanly is probably restarting.
 */
export function activationDueAt(voter: MemberView, policy: Policy): number | null {
  const dueAtMs = failoverDueAt(voter, policy);
  if (dueAtMs === null || policy.warmReserve === false) return dueAtMs;
  if (policy.warmReserve === true) return Number.NEGATIVE_INFINITY;
  return voter.track.hasStopped ? dueAtMs : dueAtMs - Math.floor((2 * policy.failoverAfterMs) / 3);
}

/**
 * When the member's down-time will have reached `removeDelayMs` and its present silence `failoverAfterMs`; null while
 * it answers.
 */
export function removalDueAt(member: MemberView, policy: Policy): number | null {
  const failoverMs = failoverDueAt(member, policy);
  if (failoverMs === null) return null;
  const silentSinceMs = member.track.silentSinceMs ?? failoverMs - policy.failoverAfterMs;
  return Math.max(failoverMs, silentSinceMs + policy.removeDelayMs);
}

/** The silence after which a replica that is back without its data is removed, in election timeouts. */
const ELECTION_TIMEOUTS_TO_BE_LOST = 5;

/**
 * How long a lost voter must be silent before it is removed. Another machine may have claimed its URLs by mistake while
 * it restarts; but an orchestrator runs each ordinal once.
 */
export function lossDelayMs({ ordinal }: MemberView, { failoverAfterMs }: Policy, electionTimeoutMs: number): number {
  return ordinal == null
    ? failoverAfterMs
    : Math.min(failoverAfterMs, ELECTION_TIMEOUTS_TO_BE_LOST * electionTimeoutMs);
}

/** When a lost voter is removed; null while it answers. */
export function lossDueAt(member: MemberView, policy: Policy, electionTimeoutMs: number): number | null {
  return failoverDueAt(member, { ...policy, failoverAfterMs: lossDelayMs(member, policy, electionTimeoutMs) });
}

/** How long the member has been unreachable, for an operator. */
export function describeSilence(member: MemberView, nowMs: number): string {
  const { track, addedAtMs, fault } = member;
  // An initial member has no time at which it was added.
  if (!hasRun(member))
    return `has not started for ${formatAge(nowMs - Math.max(addedAtMs, track.silentSinceMs ?? nowMs))}`;
  const age = formatAge(nowMs - (track.quietSinceMs ?? nowMs));
  return fault == null ? `has been unreachable for ${age}` : `has been down for ${age} (${fault})`;
}

/**
 * How long the member's down-time has lasted, for an operator. Short answers are mentioned, since they do not end it.
 */
export function describeDownTime(member: MemberView, nowMs: number): string {
  const { quietSinceMs, silentSinceMs } = member.track;
  const isBroken = silentSinceMs !== null && (quietSinceMs ?? nowMs) - silentSinceMs >= 1_000;
  if (!member.started || member.fault != null || !isBroken) return describeSilence(member, nowMs);
  return `has been unreachable for ${formatAge(nowMs - silentSinceMs)}, except for brief periods`;
}

/** A new member counts as started only when it has the data. An outage shows that it has answered before. */
export function hasRun({ started, track }: MemberView): boolean {
  return started || track.falls.length > 0;
}

/** A member that answers or reports a fault is running. */
export function hasNeverStarted(member: MemberView): boolean {
  return !hasRun(member) && !member.answers && member.fault == null;
}

/** Until when a member that is behind counts as one that still stores entries; null if it has stored none. */
export function storesUntil({ track }: MemberView, policy: Policy): number | null {
  const storedAtMs = track.behind?.storedAtMs ?? null;
  return storedAtMs === null ? null : storedAtMs + policy.learnerStallMs;
}

/** Whether the member is stalled only because its lag does not shrink. */
export function fallsBehind(member: MemberView, policy: Policy, nowMs: number): boolean {
  return nowMs >= stallDueAt(member, policy) && nowMs < (storesUntil(member, policy) ?? nowMs);
}

/** When a learner or reader will have made no progress for `learnerStallMs`; never while it keeps up with the leader. */
export function stallDueAt(member: MemberView, policy: Policy): number {
  if (member.track.closeSinceMs !== null && member.track.behind === undefined) return Number.POSITIVE_INFINITY;
  return Math.max(member.track.progressAtMs, member.addedAtMs) + policy.learnerStallMs;
}

/**
 * How long the planner waits for a learner that does not change. An activated standby gets some time to begin. Any
 * other silent learner gets as long as a voter. One that is close but too slow to be promoted gets as long as one
 * without progress.
 */
export function waitedForUntil(member: MemberView, policy: Policy, electionTimeoutMs: number): number {
  const { closeSinceMs, lastRoundMs } = member.track;
  const isSlow = lastRoundMs === null || lastRoundMs > electionTimeoutMs;
  const stallMs = closeSinceMs !== null && isSlow ? closeSinceMs + policy.learnerStallMs : stallDueAt(member, policy);
  const silentMs = failoverDueAt(member, policy);
  if (silentMs === null) return stallMs;
  const begins = isAutomations(member) && !member.started;
  return Math.min(stallMs, begins ? silentMs + ELECTION_TIMEOUTS_TO_BEGIN * electionTimeoutMs : silentMs);
}

/** An activated standby that has not answered yet, and that the planner still waits for. */
export function isStarting(member: MemberView, policy: Policy, electionTimeoutMs: number, nowMs: number): boolean {
  const isUnheard = !member.started && !member.answers && !member.lost && member.fault == null;
  return isAutomations(member) && isUnheard && nowMs < waitedForUntil(member, policy, electionTimeoutMs);
}
