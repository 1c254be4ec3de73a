/**
 * understudy.v1.Ladder/MemberView: the cluster as this member knows it. It needs no leader and no quorum, so that a
 * client finds the voters from a learner, and an operator sees what is left of a cluster.
 */

import { isLearner } from '@understudy/cluster/internal/tables';
import { type Problem, problemOf } from '@understudy/membership';
import { LadderMember, LadderService, type MemberViewResponse } from '@understudy/protocol';
import type { Call, ServiceTableBuilder } from '@understudy/rpc-server';
import type { Access } from '../auth/access.js';
import { certificateProblems } from '../member/health/certificate-problems.js';
import { localProblems } from '../member/health/problems.js';
import { logEndOf } from '../member/log-end.js';
import type { Member } from '../member/member.js';

const ANY_USER = { permission: 'user' } as const;

export function addMemberView(table: ServiceTableBuilder, member: Member, access: Access): void {
  const isUser = (call: Call): boolean => {
    try {
      access.check(ANY_USER, {}, call);
      return true;
    } catch {
      return false;
    }
  };
  table.add(LadderService.methods.memberView, async (_request, call) => {
    // A login needs a voter that has a leader, and applies entries.
    if (!member.isLearner && member.node.leader !== 0 && !isBlocked(member)) await access.demand(ANY_USER, {}, call);
    return viewOf(member, isUser(call));
  });
}

function isBlocked({ state }: Member): boolean {
  return state.integrity.status().corruption?.blocksApply === true;
}

/** What `/readyz` and `/metrics` tell everybody too. */
function publicProblems(member: Member): Problem[] {
  const self = { id: member.id, name: member.config.name };
  return [
    ...(isBlocked(member) ? [problemOf('repair-blocked', self, 'a write waits for it')] : []),
    ...certificateProblems(self, member.findings.certificates()),
  ];
}

function viewOf(member: Member, withFaults: boolean): MemberViewResponse {
  const { members, confState } = member.state;
  const { leader, lastIndex, applied } = member.node.status();
  return {
    header: member.header(),
    leader,
    lastIndex,
    logEnd: logEndOf(member),
    appliedIndex: applied,
    members: members.list().map(({ id, name, clientUrls, reader }) => {
      const role = isLearner(confState, id) ? (reader ? 'reader' : 'learner') : 'voter';
      return LadderMember.create({ id, name, role, clientUrls: [...clientUrls] });
    }),
    faults: withFaults ? member.unreachable() : [],
    problems: { items: withFaults ? localProblems(member) : publicProblems(member) },
  };
}
