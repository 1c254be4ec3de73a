/** Counts the machines that could replace a voter without a command: the present learners, and standbys. */
import { triggersOf, whyUnfit } from '../planner/promotion.js';
import { replacedBy, type Situation, takesPlaceOf } from '../planner/situation.js';
import { describeIneligible, whyIneligible } from '../planner/standby-choice.js';
import type { Policy } from '../policy/policy.js';
import { type ClusterView, MemberRole, type MemberView, type PromoteTriggers } from '../view/cluster-view.js';
import { isLost } from '../view/fault.js';

export function countSuccessors(view: ClusterView, policy: Policy): number {
  const learners = view.members.filter((member) => {
    const { join, size } = activeTriggers(member, policy);
    // A learner keeps the mark of a replacement after its voter is gone.
    return (join || size) && replacedBy({ view }, member) === undefined && whyUnfit(view, member) === undefined;
  });
  const standbys = policy.autoPromote.size ? view.standbys : [];
  return learners.length + standbys.filter((standby) => whyIneligible({ view }, standby) === undefined).length;
}

/** The number of leaving voters whose replacement is still a learner. `countSuccessors` leaves those learners out. */
export function countReplacements({ view, leaving, voters, learners }: Situation): number {
  const coming = learners.filter((one) => !one.draining && !isLost(one) && whyUnfit(view, one) === undefined);
  const hasOneAmong = (members: readonly MemberView[], old: MemberView): boolean =>
    members.some((member) => takesPlaceOf(member, old));
  return leaving.filter((old) => hasOneAmong(coming, old) && !hasOneAmong(voters, old)).length;
}

/** Learners that become voters as soon as they are in sync, if the size allows it. */
export function countJoining(view: ClusterView, policy: Policy): number {
  return view.members.filter((member) => member.replaces === 0 && activeTriggers(member, policy).join).length;
}

function activeTriggers(member: MemberView, policy: Policy): PromoteTriggers {
  const isFree = member.role === MemberRole.Learner && !member.draining && !isLost(member);
  return isFree ? triggersOf(member, policy) : { join: false, size: false, failover: false };
}

/** Why there is no replacement, for an operator. */
export function whyNoSuccessor(view: ClusterView, { autoPromote }: Policy): string {
  if (!autoPromote.size && view.standbys.length > 0)
    return 'no standby is activated, since autoPromote is without size';
  return describeIneligible({ view });
}
