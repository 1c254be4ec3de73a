/** The part of the verdict that takes a vote away: one voter without memory or disk space stops everyone's writes. */
import type { ClusterView, MemberView } from '../view/cluster-view.js';
import { capacityReasons } from './capacity.js';

type Inspected = Pick<MemberView, 'inspection'>;

/** False if its capacity is unknown. `voters` may include the machine. */
export function isUndersized({ stateSize }: ClusterView, machine: Inspected, voters: readonly Inspected[]): boolean {
  const own = machine.inspection?.profile;
  if (own == null || stateSize === undefined) return false;
  const others = voters.flatMap((voter) => (voter === machine ? [] : (voter.inspection?.profile ?? [])));
  return capacityReasons(own, others, stateSize).length > 0;
}
