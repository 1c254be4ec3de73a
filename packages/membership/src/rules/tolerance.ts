/**
 * The failures that the cluster survives. The leader may be among them, so it is not enough that voters reach the leader.
 * Those that are left must all reach each other: a voter in the middle cannot be elected if its log is behind.
 */
import { type ClusterView, describeMember, MemberRole, type MemberView, membersInRole } from '../view/cluster-view.js';
import { areConnected, connectedGroup, countsNow, cutOffFrom, isSound, quorumSize, toleranceWith } from './quorum.js';

export interface ZoneTolerance {
  readonly zone: string;
  readonly voters: number;
  readonly survivesLoss: boolean;
}

/** The number of voter failures that the cluster survives now, whichever voters fail. Never negative. */
export function failureTolerance(view: ClusterView): number {
  return Math.max(
    0,
    toleranceWithout(view, () => false),
  );
}

/**
 * For each zone with a voter, whether the cluster survives its loss; sorted by name. A voter without a zone may be in
 * any, so it is lost with each.
 */
export function zoneTolerance(view: ClusterView): ZoneTolerance[] {
  const zones = membersInRole(view, MemberRole.Voter).map(({ zone }) => zone);
  return [...new Set(zones)]
    .filter((zone) => zone !== '')
    .sort()
    .map((zone) => ({
      zone,
      voters: zones.filter((other) => other === zone).length,
      survivesLoss: toleranceWithout(view, (voter) => voter.zone === zone || voter.zone === '') >= 0,
    }));
}

/** The pairs of working voters that have no connection. */
export function brokenLinks(view: ClusterView): [MemberView, MemberView][] {
  const voters = membersInRole(view, MemberRole.Voter).filter(isSound);
  return voters.flatMap((a) =>
    voters.filter((b) => a.id < b.id && !areConnected(a, b)).map((b): [MemberView, MemberView] => [a, b]),
  );
}

/** Names a missing link, if it keeps these voters from surviving `wanted` failures; else undefined. */
export function whyDisconnected(voters: readonly MemberView[], wanted: number): string | undefined {
  if (connectedGroup(voters.filter(countsNow)).length - quorumSize(voters.length) >= wanted) return undefined;
  return voters.map((voter) => describeCutOff(voter, voters)).find((text) => text !== undefined);
}

/** Describes the member's missing connections to working voters; undefined if there are none. */
export function describeCutOff(member: MemberView, voters: readonly MemberView[]): string | undefined {
  const others = cutOffFrom(member, voters).map(describeMember);
  return others.length === 0 ? undefined : `${describeMember(member)} has no connection to ${others.join(', ')}`;
}

/** In a joint configuration, the smaller value of the two halves. */
function toleranceWithout(view: ClusterView, fails: (voter: MemberView) => boolean): number {
  const halves = [membersInRole(view, MemberRole.Voter).map(({ id }) => id), view.outgoingVoters];
  // A voter with an expired certificate works only until its connections break.
  const left = view.members.filter((member) => !fails(member) && !member.inspection?.profile?.hasExpiredCertificate);
  const toleranceOf = (ids: readonly number[]): number =>
    toleranceWith(
      left.filter(({ id }) => ids.includes(id)),
      ids.length,
    );
  return Math.min(...halves.filter((ids, half) => half === 0 || ids.length > 0).map(toleranceOf));
}
