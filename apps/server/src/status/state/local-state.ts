/** The state of the cluster if no leader answers: the tables of this member, and who answers it. */

import { namedMember } from '@understudy/cluster/internal/machine';
import { isLearner, type MemberRecord, type StandbyRecord } from '@understudy/cluster/internal/tables';
import { problemOf, quorumSize } from '@understudy/membership';
import { ClusterState, ClusterStatusResponse, LadderMember, StandbyEntry } from '@understudy/protocol';
import type { Access } from '../../auth/access.js';
import { policySettings } from '../../ladder/api/ladder-policy.js';
import type { Ladder } from '../../ladder/ladder.js';
import { localProblems } from '../../member/health/problems.js';
import type { Member } from '../../member/member.js';
import { MAX_STANDBYS } from './leader-state.js';
import type { MemberReports } from './member-reports.js';

export interface LocalStateDeps {
  readonly member: Member;
  readonly access: Access;
  readonly ladder: Ladder;
  readonly reports: MemberReports;
}

/** `last` is the last state that a leader has confirmed to this member. */
export function localState(deps: LocalStateDeps, last: ClusterState | null): ClusterState {
  const { member, access, ladder } = deps;
  const { state, node } = member;
  const known = state.members.list().map((record) => memberOf(deps, record));
  const lastIndex = Math.max(0, ...known.map(({ match }) => match));
  const members = known.map((each) => ({ ...each, lag: each.answers && each.match > 0 ? lastIndex - each.match : 0 }));
  const voters = members.filter(({ role }) => role === 'voter');
  const answeringVoters = voters.filter(({ answers }) => answers).length;
  const down = members.filter(({ started, answers }) => started && !answers);
  const quorum = quorumSize(voters.length);
  const status = ClusterStatusResponse.create({
    header: member.header(),
    term: node.term,
    voters: voters.length,
    answeringVoters,
    quorum,
    slack: answeringVoters - quorum,
    paused: ladder.policy.policy.paused,
    policyVersion: ladder.policy.version,
    lastIndex,
    members,
    standbys: state.standbys.size,
  });
  return ClusterState.create({
    status,
    standbys: state.standbys
      .list()
      .slice(0, MAX_STANDBYS)
      .map((record) => standbyOf(record, last)),
    policy: policySettings(ladder.policy),
    clusterVersion: state.version,
    authRevision: access.revision,
    problems: { items: [...localProblems(member), ...down.map((each) => problemOf('unreachable', each))] },
  });
}

function memberOf({ member: { state }, reports }: LocalStateDeps, record: MemberRecord): LadderMember {
  const { id, zone, promotion, origin, registration, replaces } = record;
  const { answers, silentMs, lastIndex } = reports.contactWith(id);
  return LadderMember.create({
    ...{ id, zone, promotion, origin, registration, replaces, answers, silentMs },
    name: namedMember(state, record.id).name,
    role: isLearner(state.confState, id) ? (record.reader ? 'reader' : 'learner') : 'voter',
    peerUrls: [...record.peerUrls],
    clientUrls: [...record.clientUrls],
    started: record.directoryId !== '',
    match: lastIndex,
    draining: state.ladder.isDraining(id),
    pinned: state.ladder.isPinned(record),
  });
}

/** Standbys report to a leader only. */
function standbyOf(record: StandbyRecord, last: ClusterState | null): StandbyEntry {
  const { registration, name, zone, standbyOnly, drained, failedActivations } = record;
  return StandbyEntry.create({
    ...last?.standbys.find((standby) => standby.registration === registration),
    ...{ registration, name, zone, standbyOnly, drained, failedActivations },
    peerUrls: [...record.peerUrls],
    clientUrls: [...record.clientUrls],
  });
}
