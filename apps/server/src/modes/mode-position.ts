/** Where a running mode stands in its cluster, as the rules for generations need it. */
import { formatId } from '@understudy/state-machine';
import { logEndOf } from '../member/log-end.js';
import type { MemberPosition } from '../peers/generation-report.js';
import type { PeerMode } from './peer-mode.js';
import type { StandbyMode } from './standby-mode.js';

export type ClusterMode = PeerMode | StandbyMode;

export function clusterIdOf(mode: ClusterMode): string {
  return mode.kind === 'peer' ? formatId(mode.member.clusterId) : (mode.loop.cluster?.clusterId ?? '');
}

export function memberUrlsOf(mode: ClusterMode): string[] {
  const members = mode.kind === 'peer' ? mode.member.state.members.list() : (mode.loop.cluster?.members ?? []);
  return members.flatMap(({ peerUrls }) => peerUrls);
}

export function positionOf(mode: PeerMode, hasLeader: boolean, isRecoverable: boolean): MemberPosition {
  const { id, node, state, log } = mode.member;
  const { voters, votersOutgoing } = state.confState;
  const end = isRecoverable && voters.length > 0 ? logEndOf(mode.services.member) : undefined;
  return {
    id: formatId(id),
    leaderId: hasLeader ? formatId(node.leader) : '',
    voterSets: [voters, votersOutgoing].filter((set) => set.length > 0).map((set) => set.map(formatId)),
    canVote: log.recovering === null,
    appliedIndex: state.applied.index,
    revision: state.mvcc.revision,
    logEnd: end === undefined || end.stateLost ? null : { term: end.term, index: end.index },
  };
}
