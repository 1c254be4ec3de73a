/**
 * Swaps a voter that has been silent for `failoverAfterMs` with a ready learner in one joint step (rule 6). The number
 * of voters stays, one more of them answers, and the silent one catches up from its own log when it is back. A flapping
 * voter is swapped at its next silence, however short, since it would be back before the time is up. A voter that stays
 * slow is swapped while it answers, but only with a learner that is fast and reaches the other voters.
 */

import { formatDuration } from '../policy/duration.js';
import { failoverDueAt } from '../rules/down-time.js';
import { steadyFrom } from '../rules/flapping.js';
import { cutOffFrom } from '../rules/quorum.js';
import { describeMember, findMember } from '../view/cluster-view.js';
import { type Assignment, lacksPace, type Readiness } from './assignment.js';
import { holdMember, type Situation } from './situation.js';
import { act, firstOf, hold, NOTHING, type Step, stamp } from './step.js';

export function planSwap(situation: Situation, assignments: readonly Assignment[], readiness: Readiness): Step {
  return firstOf(assignments.map((assignment) => planOne(situation, assignment, readiness)));
}

function planOne(situation: Situation, { need, learner }: Assignment, readiness: Readiness): Step {
  const voter = findMember(situation.view, need.forMemberId);
  if (need.purpose !== 'failover' || voter === undefined) return NOTHING;
  if (!need.due) {
    const text = `${need.text}; after ${formatDuration(situation.policy.failoverAfterMs)}, another may take its place`;
    return hold(holdMember(voter, 'suspect', text, need.dueAtMs));
  }
  if (learner === undefined) return NOTHING;
  if (readiness.get(learner.id) !== undefined) {
    const comes = learner.answers ? 'is to take its place' : 'was activated for its place, and has not begun yet';
    return hold(holdMember(voter, 'replacing', `${need.text}; ${describeMember(learner)} ${comes}`));
  }
  const waits = (what: string): Step =>
    hold(holdMember(voter, 'replacing', `${need.text}; ${describeMember(learner)} takes its place if it ${what}`));
  if (need.wantsFast) {
    if (lacksPace(situation, learner, need)) return waits('proves to be faster');
    if (cutOffFrom(learner, situation.voters).some((other) => other !== voter))
      return waits('reaches the other voters');
  } else if (voter.answers) {
    const text = `${need.text}; ${describeMember(learner)} takes its place when it does so next`;
    return hold(holdMember(voter, 'flapping', text));
  } else {
    // Where all machines stall alike, as on shared storage, an early swap gains nothing.
    const { policy, nowMs } = situation;
    const outageEndMs = failoverDueAt(voter, policy) ?? nowMs + policy.failoverAfterMs;
    const dueAtMs = Math.min(outageEndMs, steadyFrom(learner, policy));
    const text = `${need.text}; ${describeMember(learner)} was unreachable too, and takes its place only after a full outage`;
    if (nowMs < dueAtMs) return hold(holdMember(voter, 'flapping', text, dueAtMs));
  }
  const text = `swap: ${describeMember(learner)} becomes a voter in place of ${describeMember(voter)}, since ${need.text}`;
  const ids = { promoteId: learner.id, demoteId: voter.id };
  return act({ type: 'swap', ...ids, ...stamp(situation, text) }, [learner.id, voter.id]);
}
