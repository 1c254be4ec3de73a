/**
 * An orchestrator stops the replicas that are scaled away whatever an operator has set, and their votes would be lost
 * with them. So until they have left, the planner overrides each setting that would keep those votes from moving.
 */
import type { Policy } from '../policy/policy.js';
import { type ClusterView, MemberRole, type MemberView, membersInRole } from '../view/cluster-view.js';
import { isScaledAway } from '../view/replicas.js';

/** The view and the policy to plan with. */
export function overrideForScaleDown(view: ClusterView, policy: Policy): { view: ClusterView; policy: Policy } {
  const isWaiting = (member: MemberView): boolean =>
    isScaledAway(view, member) && (member.role === MemberRole.Voter || member.answers);
  if (!view.members.some(isWaiting)) return { view, policy };
  const keepsVoter = membersInRole(view, MemberRole.Voter).some(
    (voter) => !isScaledAway(view, voter) && !voter.draining,
  );
  return { view: keepsVoter ? view : withEligibleReplicas(view), policy: permissive(view, policy) };
}

function permissive(view: ClusterView, policy: Policy): Policy {
  const { paused, autoPromote, maxLearners, maxAutoRemovals } = policy;
  const byOperator = membersInRole(view, MemberRole.Learner).filter(({ origin }) => origin === 'operator');
  const hasLostReplica = view.members.some(({ lost, ordinal }) => lost === true && ordinal != null);
  return {
    ...policy,
    paused: false,
    // A pause still keeps a voter that is down from being replaced or removed.
    autoPromote: paused ? { join: false, size: true, failover: false } : { ...autoPromote, size: true },
    // A replica that has lost its volume can take a vote only once its former member is removed.
    maxAutoRemovals: Math.max(paused ? 0 : maxAutoRemovals, hasLostReplica ? 1 : 0),
    maxLearners: Math.max(maxLearners, byOperator.length + 1),
  };
}

/** No voter would be left, so the replicas that stay must vote, even if they were drained or demoted. */
function withEligibleReplicas(view: ClusterView): ClusterView {
  const stays = (machine: Pick<MemberView, 'ordinal'>): boolean =>
    machine.ordinal != null && !isScaledAway(view, machine);
  const eligible = (member: MemberView): MemberView => ({
    ...member,
    // A reader cannot be promoted. It is removed, and returns as a standby.
    draining: member.role === MemberRole.Reader,
    promotion: 'auto',
    triggers: { ...member.triggers, size: true },
  });
  return {
    ...view,
    members: view.members.map((member) => (stays(member) ? eligible(member) : member)),
    standbys: view.standbys.map((standby) => (stays(standby) ? { ...standby, drained: false } : standby)),
  };
}
