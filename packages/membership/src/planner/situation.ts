/**
 * Facts that every part of the planner needs of the same view: who votes, which voters stay, how many are wanted.
 * Computed once for each plan.
 */
import type { Policy, SparePolicy } from '../policy/policy.js';
import { slack } from '../rules/quorum.js';
import { type ClusterView, findMember, MemberRole, type MemberView, membersInRole } from '../view/cluster-view.js';
import { isLeaver } from '../view/replicas.js';
import type { Hold, HoldReason } from './hold.js';

export interface Situation {
  /** The view, in which members that leave or are scaled away are `draining` too. */
  readonly view: ClusterView;
  readonly policy: SparePolicy;
  readonly nowMs: number;
  /** By ascending id, as all lists of members here. */
  readonly voters: readonly MemberView[];
  /** Voters that are drained or leave, or whose replacement votes. */
  readonly leaving: readonly MemberView[];
  readonly staying: readonly MemberView[];
  readonly learners: readonly MemberView[];
  readonly readers: readonly MemberView[];
  /**
   * How many voters should stay: `activeSize`, or, while it is `auto`, as many as stay anyway. If a drain would leave
   * two, the target is three: two voters stop when either fails.
   */
  readonly target: number;
  /** `activeSize` is a number. */
  readonly sized: boolean;
  /** Neither an operator nor the replicas have set the size, so it follows the operator's commands on members. */
  readonly followsCommands: boolean;
  /** How many voters there are beyond the target, without those that an operator added beyond it. */
  readonly excess: number;
  readonly slack: number;
}

export function assess(given: ClusterView, policy: Policy, nowMs: number): Situation {
  const members = given.members.map((member) => (isLeaver(given, member) ? { ...member, draining: true } : member));
  const view = { ...given, members };
  const voters = membersInRole(view, MemberRole.Voter);
  const successors = voters.filter(({ replaces }) => replaces !== 0);
  const leaving = voters.filter((voter) => voter.draining || successors.some((other) => takesPlaceOf(other, voter)));
  const staying = voters.filter((voter) => !leaving.includes(voter));
  const sized = policy.activeSize !== 'auto';
  const leavesTwo = staying.length === 2 && leaving.some(({ draining }) => draining);
  const target = policy.activeSize === 'auto' ? staying.length + (leavesTwo ? 1 : 0) : policy.activeSize;
  const pinned = staying.filter((voter) => voter.pinned).length;
  const areReplicas = view.replicas != null || voters.some(({ ordinal }) => ordinal != null);
  const followsCommands = !sized || (policy.activeSizeBy === 'automation' && !areReplicas);
  return {
    ...{ view, policy, nowMs, voters, leaving, staying, sized, followsCommands, target },
    learners: membersInRole(view, MemberRole.Learner),
    readers: membersInRole(view, MemberRole.Reader),
    excess: Math.max(0, staying.length - pinned - target),
    slack: slack(view),
  };
}

/** Every voter answers, and has done so for the stabilization time if it was down. */
export function areVotersSteady({ voters }: Situation): boolean {
  return voters.every(({ answers, track }) => answers && track.silentSinceMs === null);
}

/** False while a new leader does not know yet which voters are too small. */
export function areVotersInspected({ voters }: Situation): boolean {
  return voters.every(({ inspection }) => inspection !== null);
}

/**
 * Whether `successor` is the replacement for `old`. One that an operator added always counts; one that the automation
 * added counts only while `old` is draining, since a drain can be cancelled.
 */
export function takesPlaceOf(
  successor: Pick<MemberView, 'replaces' | 'origin'>,
  old: Pick<MemberView, 'id' | 'draining'>,
): boolean {
  return successor.replaces === old.id && (old.draining || successor.origin === 'operator');
}

/** The voter that this learner replaces; undefined if there is none, if it is gone, or if it stays after all. */
export function replacedBy({ view }: Pick<Situation, 'view'>, learner: MemberView): MemberView | undefined {
  if (learner.replaces === 0) return undefined;
  const old = findMember(view, learner.replaces);
  return old?.role === MemberRole.Voter && takesPlaceOf(learner, old) ? old : undefined;
}

export function holdMember(
  member: { readonly id: number },
  reason: HoldReason,
  text: string,
  untilMs: number | null = null,
): Hold {
  return { memberId: member.id, registrationId: 0, reason, text, untilMs };
}
