/**
 * Machines that an orchestrator numbers from 0 and scales as one set, as the pods of a StatefulSet. It always stops
 * those with the highest ordinals, so votes belong with the lowest.
 */
import type { ClusterView, MemberView } from './cluster-view.js';

export interface Replicas {
  /** How many machines are wanted, at least 1: those with an ordinal below it. */
  readonly count: number;
  /** The most voters, 1 to 9. */
  readonly maxVoters: number;
}

/** A member or a standby. */
interface Numbered {
  readonly ordinal?: number | null;
}

const AFTER_ALL_ORDINALS = 2 ** 32;

/** The largest odd number of voters that the machines allow: an even one would tolerate no more failures. */
export function sizeFor({ count, maxVoters }: Replicas): number {
  const most = Math.min(count, maxVoters);
  return most % 2 === 0 ? most - 1 : most;
}

/** Lower is better for a vote. Machines without an ordinal come last, and are equal. */
export function ordinalRank({ ordinal }: Numbered): number {
  return ordinal ?? AFTER_ALL_ORDINALS;
}

/** Whether the machine's ordinal is beyond the wanted replicas. Never true while the number of replicas is unknown. */
export function isScaledAway({ replicas }: Pick<ClusterView, 'replicas'>, { ordinal }: Numbered): boolean {
  return replicas != null && ordinal != null && ordinal >= replicas.count;
}

/**
 * Whether the member's machine is about to stop: it was asked to leave, or is scaled away. Unlike a drained one, it may
 * return.
 */
export function isLeaver(view: Pick<ClusterView, 'replicas'>, member: MemberView): boolean {
  return member.leaving != null || isScaledAway(view, member);
}
