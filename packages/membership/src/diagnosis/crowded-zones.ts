/** The zones whose loss would end the quorum, although the machines are in enough zones to avoid that. */
import type { Policy } from '../policy/policy.js';
import { quorumSize } from '../rules/quorum.js';
import { zoneTolerance } from '../rules/tolerance.js';
import { type ClusterView, MemberRole, type MemberView, membersInRole } from '../view/cluster-view.js';

/** With fewer zones, one always has half of the voters. */
const ZONES_TO_SURVIVE = 3;

export function crowdedZones(view: ClusterView, policy: Policy): ReturnType<typeof zoneTolerance> {
  const voters = membersInRole(view, MemberRole.Voter).length;
  const zones = new Set([...view.members, ...view.standbys].flatMap(({ zone }) => zone || []));
  if (policy.spreadBy === 'none' || Math.min(zones.size, voters) < ZONES_TO_SURVIVE) return [];
  return zoneTolerance(view).filter((row) => voters - row.voters < quorumSize(voters));
}

/** Whether there would be more such zones if these learners voted. */
export function crowdsZone(view: ClusterView, policy: Policy, learners: readonly MemberView[]): boolean {
  const members = view.members.map((one) => (learners.includes(one) ? { ...one, role: MemberRole.Voter } : one));
  return crowdedZones({ ...view, members }, policy).length > crowdedZones(view, policy).length;
}
