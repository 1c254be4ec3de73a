/**
 * The arithmetic of quorums. Slack is how many more voters may fail before the cluster stops; no repair may lower it. A
 * recovering voter answers but does not count: it neither votes nor acknowledges. Nor does one with a fault.
 */
import { type ClusterView, MemberRole, type MemberView, membersInRole } from '../view/cluster-view.js';

/** The smallest majority of this many voters. */
export function quorumSize(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** The number of failures that a cluster of this many voters survives. */
export function toleranceOf(voters: number): number {
  return voters - quorumSize(voters);
}

/** Whether the member counts towards a quorum now. */
export function countsNow(member: Pick<MemberView, 'answers' | 'recovering' | 'fault'>): boolean {
  return member.answers && !member.recovering && member.fault == null;
}

/**
 * Whether the member counts towards a quorum, and writes would not wait for it: it is neither slow nor being sent a
 * snapshot.
 */
export function isSound(member: MemberView): boolean {
  return countsNow(member) && member.replication !== 'snapshot' && !member.slowByMs;
}

/** Whether neither member has reported that it lacks a connection to the other. */
export function areConnected(a: MemberView, b: MemberView): boolean {
  return a.unconnectedIds?.includes(b.id) !== true && b.unconnectedIds?.includes(a.id) !== true;
}

/** The working voters among these that `member` has no connection to. Empty if it does not work itself. */
export function cutOffFrom(member: MemberView, voters: readonly MemberView[]): MemberView[] {
  return countsNow(member) ? voters.filter((voter) => countsNow(voter) && !areConnected(member, voter)) : [];
}

/** The largest group of these voters in which each has a connection to every other. */
export function connectedGroup(voters: readonly MemberView[]): MemberView[] {
  const [first, ...rest] = voters;
  if (first === undefined) return [];
  const neighbours = rest.filter((other) => areConnected(first, other));
  const withFirst = [first, ...connectedGroup(neighbours)];
  const withoutFirst = neighbours.length === rest.length ? [] : connectedGroup(rest);
  return withoutFirst.length > withFirst.length ? withoutFirst : withFirst;
}

/** How many more could fail if these were left of `size` voters; negative if writes could stop or wait. */
export function toleranceWith(voters: readonly MemberView[], size: number = voters.length): number {
  return connectedGroup(voters.filter(isSound)).length - quorumSize(size);
}

/**
 * The voters can commit a change now. Those with a full disk count here, though not in the slack: disks of one size fill
 * together, and only a change brings in a larger one.
 */
export function canCommit(view: ClusterView): boolean {
  const members = view.members.map((one) => (one.fault === 'disk-full' ? { ...one, answers: true, fault: null } : one));
  return slack({ ...view, members }) >= 0;
}

/**
 * The number of working voters beyond the quorum; negative if the quorum is lost. In a joint configuration, the smaller
 * value of the two halves.
 */
export function slack(view: ClusterView): number {
  const voters = membersInRole(view, MemberRole.Voter).map(({ id }) => id);
  const incoming = slackWith(view, voters);
  return view.outgoingVoters.length === 0 ? incoming : Math.min(incoming, slackWith(view, view.outgoingVoters));
}

/** The slack if these were the voters. */
export function slackWith(view: ClusterView, voterIds: readonly number[]): number {
  const counting = new Set(view.members.filter(countsNow).map(({ id }) => id));
  return voterIds.filter((id) => counting.has(id)).length - quorumSize(voterIds.length);
}
