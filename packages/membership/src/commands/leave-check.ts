/**
 * Checks whether this member may be asked to leave. When it can go is the planner's decision. A voter is refused only if
 * it would wait in vain: the others are no quorum without it, and no machine could take its place.
 */
import { isAtHand, isComing } from '../planner/leave.js';
import { triggersOf } from '../planner/promotion.js';
import { assess, type Situation } from '../planner/situation.js';
import type { Policy } from '../policy/policy.js';
import { ALLOWED, type CheckResult, refuse } from '../rules/member-check.js';
import { quorumSize } from '../rules/quorum.js';
import { type ClusterView, describeMember, findMember, MemberRole, type MemberView } from '../view/cluster-view.js';
import { isLost } from '../view/fault.js';
import { isScaledAway } from '../view/replicas.js';
import { whyNoSuccessor } from './successors.js';

/** `stops`: its machine stops in any case, so the request may wait for voters that are down, and may remove them. */
export function checkLeave(view: ClusterView, id: number, policy: Policy, nowMs: number, stops = false): CheckResult {
  const member = findMember(view, id);
  if (member === undefined) return refuse('not-found', `no ${describeMember({ id, name: '' })}`);
  const situation = assess(view, policy, nowMs);
  if (member.role !== MemberRole.Voter || isScaledAway(view, member) || hasSuccessor(situation)) return ALLOWED;
  const who = describeMember(member);
  const noSuccessor = `nobody can take its place: ${whyNoSuccessor(view, policy)}`;
  if (situation.voters.length === 1) return refuse('last-voter', `${who} is the only voter, and ${noSuccessor}`);
  if (stops || !member.answers) return ALLOWED;
  // The planner first removes the voters that are down and are not wanted back.
  const rest = situation.voters.filter((one) => one.id !== id && (one.answers || !(one.draining || isLost(one))));
  const down = rest.filter(({ answers }) => !answers);
  if (down.length === 0 || rest.length - down.length >= quorumSize(rest.length)) return ALLOWED;
  const names = down.map(describeMember).join(', ');
  return refuse(
    'needed',
    `the quorum needs ${who}, and ${noSuccessor}. First repair or remove the voters that do not work: ${names}`,
  );
}

function hasSuccessor(situation: Situation): boolean {
  const { view, policy, learners } = situation;
  const maySucceed = (learner: MemberView): boolean => {
    const { join, size } = triggersOf(learner, policy);
    return (join || size) && !learner.draining && isComing(situation, learner);
  };
  return learners.some(maySucceed) || view.standbys.some((one) => isAtHand(situation, one));
}
