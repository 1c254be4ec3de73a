/** A member's report about its cluster, for other machines. */
import { formatId } from '../records/member-id.js';
import { type ClusterReport, memberView } from '../records/member-view.js';
import type { MemberState } from './member-state.js';

type KnownState = Pick<MemberState, 'members' | 'confState' | 'applied'>;

/** Null until a configuration is applied: until then, the member has nothing to report. */
export function clusterReport(clusterId: number, state: KnownState, leader: number): ClusterReport | null {
  const members = state.members.list();
  if (members.length === 0) return null;
  return {
    clusterId: formatId(clusterId),
    members: members.map((record) => memberView(record, state.confState)),
    leaderId: leader === 0 ? '' : formatId(leader),
    appliedIndex: state.applied.index,
  };
}
