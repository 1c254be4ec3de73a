/** The problems that only a leader sees: those of other members, of standbys, and of the cluster version. */

import { namedMember, type Registrar } from '@understudy/cluster/internal';
import { type ClusterView, type Problem, problemOf, rankProblems, redundancyProblems } from '@understudy/membership';
import type { ReplicatedState } from '@understudy/state-machine';
import { keptDataProblem, localProblems, quotaProblems } from '../../member/health/problems.js';
import type { Member } from '../../member/member.js';
import type { Ladder } from '../ladder.js';
import { describeStandbys, unreachableStandbys } from '../standby-outages.js';
import { approvalProblems } from './standbys.js';

/** The local problems of this member and, if it leads, those of the cluster. */
export function visibleProblems(
  member: Member,
  { executor, version, policy }: Ladder,
  registrar: Registrar,
): Problem[] {
  if (!member.node.isLeader) return localProblems(member);
  const view = executor.view();
  const problems = rankProblems([
    ...localProblems(member),
    ...memberProblems(view, member.state),
    ...quotaProblems(member),
    ...redundancyProblems(view, policy.policy),
    ...standbyProblems(view),
    ...approvalProblems(registrar),
    ...registrar.keptData().map(({ standby, kept }) => keptDataProblem(standby, kept)),
    ...version.explain().map((text) => problemOf('version-pending', null, text)),
  ]);
  return withSpareAdvice(problems, view);
}

/** If a spare machine runs but cannot vote, another one with the same setup would not help. */
function withSpareAdvice(problems: Problem[], { members }: ClusterView): Problem[] {
  const isVoter = (memberId: number): boolean => members.some(({ id, role }) => id === memberId && role === 'voter');
  const spare = problems.find(
    ({ code, memberId }) => (code === 'unfit' || code === 'needs-approval') && !isVoter(memberId),
  );
  if (spare === undefined) return problems;
  const remedy = `Fix what keeps ${spare.machine} from voting, so that it can fill the place.`;
  return problems.map((one) => (one.code === 'no-replacement' || one.code === 'under-size' ? { ...one, remedy } : one));
}

function standbyProblems({ standbys }: ClusterView): Problem[] {
  const down = unreachableStandbys(standbys, performance.now());
  return down.length === 0 ? [] : [problemOf('standbys-unreachable', null, describeStandbys(down, 'unreachable'))];
}

function memberProblems({ members, alarms }: ClusterView, state: ReplicatedState): Problem[] {
  return [
    ...members.flatMap(({ id, fault, answers, started, recovering, slowByMs }) => {
      const machine = namedMember(state, id);
      if (fault != null) return problemOf(fault, machine);
      if (!answers) return started ? problemOf('unreachable', machine) : [];
      if (recovering) return problemOf('recovering', machine);
      return slowByMs ? problemOf('slow', machine, `its lag has reached ${(slowByMs / 1000).toFixed(1)} s`) : [];
    }),
    ...alarms.map(({ alarm, memberId }) => problemOf(alarm, namedMember(state, memberId))),
  ];
}
