/**
 * The next moment at which time alone may change the plan. A moment that is too early costs one plan that does nothing;
 * a missing one delays a repair until the next event.
 */

import {
  activationDueAt,
  failoverDueAt,
  lossDueAt,
  removalDueAt,
  stallDueAt,
  storesUntil,
  waitedForUntil,
} from '../rules/down-time.js';
import { flappingUntil, moveBackoffUntil, steadyFrom } from '../rules/flapping.js';
import { paceDueAt, staysSlow } from '../rules/pace.js';
import { MemberRole, type MemberView } from '../view/cluster-view.js';
import { leaveMoments } from './leave.js';
import type { Situation } from './situation.js';
import { reconnectDueAt } from './standby-choice.js';

/** Null if only a change of the view can matter. */
export function nextMoment(situation: Situation): number | null {
  const { view, policy, nowMs } = situation;
  let nextMs = Number.POSITIVE_INFINITY;
  const consider = (atMs: number | null): void => {
    if (atMs !== null && atMs > nowMs && atMs < nextMs) nextMs = atMs;
  };
  for (const member of view.members) for (const atMs of momentsOf(situation, member)) consider(atMs);
  for (const learner of situation.learners) consider(moveBackoffUntil(learner, nowMs));
  if (situation.voters.some(({ track }) => staysSlow(track, policy)))
    for (const { track } of situation.learners) consider(paceDueAt(track, policy));
  for (const { atMs } of view.removals) consider(atMs + policy.removalWindowMs);
  for (const { connected, lastSeenMs } of view.standbys) if (!connected) consider(lastSeenMs + policy.removeDelayMs);
  if (situation.voters.some(({ answers }) => !answers)) {
    for (const learner of situation.learners) consider(steadyFrom(learner, policy));
    for (const standby of view.standbys) if (!standby.connected) consider(reconnectDueAt(view, standby));
  }
  for (const atMs of leaveMoments(situation)) consider(atMs);
  return nextMs === Number.POSITIVE_INFINITY ? null : nextMs;
}

function momentsOf({ view, policy, nowMs }: Situation, member: MemberView): readonly (number | null)[] {
  const { closeSinceMs } = member.track;
  const flapsUntilMs = flappingUntil(member, policy, nowMs);
  const waitedForMs = waitedForUntil(member, policy, view.electionTimeoutMs);
  if (member.answers) {
    const stableMs = closeSinceMs === null ? null : closeSinceMs + policy.stabilizationTimeMs;
    return [flapsUntilMs, stableMs, stallDueAt(member, policy), storesUntil(member, policy), waitedForMs];
  }
  return [
    flapsUntilMs,
    member.role === MemberRole.Voter ? activationDueAt(member, policy) : null,
    failoverDueAt(member, policy),
    lossDueAt(member, policy, view.electionTimeoutMs),
    removalDueAt(member, policy),
    stallDueAt(member, policy),
    storesUntil(member, policy),
    waitedForMs,
  ];
}
