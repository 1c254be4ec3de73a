/**
 * Checks whether this member may be asked to leave. When it can go is the planner's decision. Only the last machine of
 * a cluster is refused, since it would wait for a successor in vain.
 */
import { isAtHand, isComing } from '../planner/leave.js';
import { triggersOf } from '../planner/promotion.js';
import { assess } from '../planner/situation.js';
import type { Policy } from '../policy/policy.js';
import { ALLOWED, type CheckResult, refuse } from '../rules/member-check.js';
import { type ClusterView, describeMember, findMember, MemberRole, type MemberView } from '../view/cluster-view.js';
import { isScaledAway } from '../view/replicas.js';
import { whyNoSuccessor } from './successors.js';

export function checkLeave(view: ClusterView, id: number, policy: Policy, nowMs: number): CheckResult {
  const member = findMember(view, id);
  if (member === undefined) return refuse('not-found', `no ${describeMember({ id, name: '' })}`);
  const situation = assess(view, policy, nowMs);
  const isOnlyVoter = member.role === MemberRole.Voter && situation.voters.length === 1;
  if (!isOnlyVoter || isScaledAway(view, member)) return ALLOWED;
  const maySucceed = (learner: MemberView): boolean => {
    const { join, size } = triggersOf(learner, policy);
    return (join || size) && !learner.draining && isComing(situation, learner);
  };
  if (situation.learners.some(maySucceed) || view.standbys.some((one) => isAtHand(situation, one))) return ALLOWED;
  const why = whyNoSuccessor(view, policy);
  return refuse('last-voter', `${describeMember(member)} is the only voter, and nobody can take its place: ${why}`);
}
