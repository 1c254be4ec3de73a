/** Where a running mode stands in its cluster, as the rules for generations need it. */
import { formatId } from '@understudy/cluster/internal/tables';
import { logEndOf } from '../member/log-end.js';
import type { ClusterMode } from '../modes/attachment.js';
import type { PeerMode } from '../modes/peer-mode.js';
import type { MemberPosition } from './report.js';
import type { Position } from './state.js';

export function clusterIdOf(mode: ClusterMode): string {
  return mode.kind === 'peer' ? formatId(mode.member.clusterId) : (mode.loop.cluster?.clusterId ?? '');
}

export function positionOf(mode: ClusterMode, hasLeader: boolean): Position {
  const members = mode.kind === 'peer' ? mode.member.state.members.list() : (mode.loop.cluster?.members ?? []);
  const leaderId = mode.kind === 'peer' ? mode.member.node.leader : mode.loop.cluster?.leaderId;
  return {
    clusterId: clusterIdOf(mode),
    hasLeader,
    member: mode.kind === 'peer' ? memberPosition(mode, hasLeader) : null,
    memberUrls: members.flatMap(({ peerUrls }) => peerUrls),
    leaderUrls: members.find(({ id }) => id === leaderId)?.peerUrls ?? [],
    voters:
      mode.kind === 'peer'
        ? mode.member.state.confState.voters.length
        : (mode.loop.cluster?.members.filter(({ isLearner }) => !isLearner).length ?? 0),
  };
}

function memberPosition(mode: PeerMode, hasLeader: boolean): MemberPosition {
  const { id, node, state, log } = mode.member;
  const { voters, votersOutgoing } = state.confState;
  const end = voters.length > 0 ? logEndOf(mode.services.member) : undefined;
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
