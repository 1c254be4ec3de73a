/** The part of the verdict that takes a vote away: one voter without memory, disk space or quota stops everyone's writes. */
import type { ClusterView, MemberView } from '../view/cluster-view.js';
import { capacityReasons } from './capacity.js';

type Inspected = Pick<MemberView, 'inspection'>;

/** False if its capacity is unknown. `voters` may include the machine. */
export function isUndersized({ stateSize }: ClusterView, machine: Inspected, voters: readonly Inspected[]): boolean {
  const own = machine.inspection?.profile;
  if (own == null || stateSize === undefined) return false;
  const others = voters.flatMap((voter) => (voter === machine ? [] : (voter.inspection?.profile ?? [])));
  const hasLowQuota = others.length > 0 && others.every(({ quotaBytes }) => own.quotaBytes < quotaBytes);
  // An operator may be lowering the quota of one voter after another.
  if (hasLowQuota && own.quotaBytes < 2 * stateSize.bytes) return true;
  return capacityReasons(own, others, stateSize).length > 0;
}
