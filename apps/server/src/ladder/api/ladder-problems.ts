/** The problems that only a leader sees: those of other members, of standbys, and of the cluster version. */

import type { Registrar } from '@understudy/cluster/internal/ladder';
import { namedMember } from '@understudy/cluster/internal/machine';
import {
  type ClusterView,
  type Policy,
  type Problem,
  problemOf,
  rankProblems,
  redundancyProblems,
  type StandbyView,
} from '@understudy/membership';
import {
  drainedProblems,
  evenVoterProblems,
  fallsBehind,
  hasRun,
  lostProblem,
  memberArgument,
  overSizeProblems,
  sizeChosenBy,
  sizeProblems,
  unstartedProblem,
  withCommand,
} from '@understudy/membership/internal';
import type { ReplicatedState } from '@understudy/state-machine';
import { keptDataProblem, localProblems } from '../../member/health/problems.js';
import { spaceProblems } from '../../member/health/space-problems.js';
import type { Member } from '../../member/member.js';
import type { Ladder } from '../ladder.js';
import { describeStandbys, unreachableStandbys } from '../standby-outages.js';
import { clusterSecurity } from './cluster-security.js';
import { approvalProblems } from './standbys.js';

const MAX_STANDBYS_IN_COMMAND = 8;

/** The local problems of this member and, if it leads, those of the cluster. */
export function visibleProblems(
  member: Member,
  { executor, version, policy, listed }: Ladder,
  registrar: Registrar,
): Problem[] {
  const local = localProblems(member).filter(
    ({ code, memberId }) => code !== 'unreachable' || !awaitsStart(member.state, memberId),
  );
  if (!member.node.isLeader) return local;
  const view = executor.view();
  const absent = absentMembers(member, view, policy.policy);
  const isExplained = ({ code, memberId }: Problem): boolean =>
    code === 'unreachable' && absent.some((problem) => problem.memberId === memberId);
  // An even size that was set is intended.
  const isSizeSet = (sizeChosenBy(view, policy.policy) ?? 'leader') !== 'leader';
  const problems = rankProblems([
    ...absent,
    ...failingCopies(member),
    ...[...local, ...memberProblems(view, policy.policy, member.state)].filter((problem) => !isExplained(problem)),
    ...clusterSecurity({ member, inspector: executor.inspector, registrar }, view).problems,
    ...spaceProblems(member),
    ...redundancyProblems(view, policy.policy),
    ...sizeProblems(view, policy.policy),
    ...overSizeProblems(view, policy.policy),
    ...(isSizeSet ? [] : evenVoterProblems(view, policy.policy)),
    ...(policy.policy.paused ? [problemOf('paused', null)] : []),
    ...standbyProblems(view),
    ...(member.config.clusterDir ? nameProblems(view) : []),
    ...(listed?.problemsOf(view) ?? []),
    ...drainedProblems(view, policy.policy),
    ...approvalProblems(registrar),
    ...registrar.keptData().map(({ standby, kept }) => keptDataProblem(standby, kept)),
    ...version.explain().map((text) => problemOf('version-pending', null, text)),
  ]);
  return withSpareAdvice(problems, view);
}

/** An initial member has no time at which it was added. */
function awaitsStart({ members }: ReplicatedState, id: number): boolean {
  const record = members.get(id);
  return record?.origin === 'operator' && record.addedAtMs > 0 && record.directoryId === '';
}

/** Members that do not answer for a known reason, so that the network is not to blame. */
function absentMembers({ state, peerFaults }: Member, view: ClusterView, policy: Policy): Problem[] {
  const causes = new Map(peerFaults().map(({ memberId, cause }) => [memberId, cause]));
  return view.members
    .filter(({ answers, fault }) => !answers && fault == null)
    .flatMap((member) => {
      if (member.lost) return lostProblem(policy, member);
      return awaitsStart(state, member.id) && !hasRun(member)
        ? unstartedProblem(view, policy, member, causes.get(member.id) ?? '')
        : [];
    });
}

function failingCopies({ node, state }: Member): Problem[] {
  return node
    .status()
    .peers.flatMap(({ id, recentActive, snapshotFailure }) =>
      recentActive && snapshotFailure ? problemOf('copy-failing', namedMember(state, id), snapshotFailure) : [],
    );
}

/** If a spare machine runs but cannot vote, another one with the same setup would not help. */
function withSpareAdvice(problems: Problem[], { members }: ClusterView): Problem[] {
  const isVoter = (memberId: number): boolean => members.some(({ id, role }) => id === memberId && role === 'voter');
  const spare = problems.find(
    ({ code, memberId }) => (code === 'unfit' || code === 'needs-approval') && !isVoter(memberId),
  );
  if (spare === undefined) return problems;
  const remedy = `Fix what keeps ${spare.machine} from voting, so that it can fill the place.`;
  return problems.map((one) =>
    one.code === 'no-replacement' || one.code === 'under-size' ? { ...one, remedy, command: undefined } : one,
  );
}

/** A new machine compares its name with those of the members, but it cannot ask the other standbys. */
function nameProblems({ members, standbys }: ClusterView): Problem[] {
  const running = [...members.filter(({ answers }) => answers), ...standbys.filter(({ connected }) => connected)];
  const lastUrls = new Map(running.map(({ name, peerUrls }) => [name, peerUrls[0]]));
  const twin = running.find(({ name, peerUrls }) => name !== '' && lastUrls.get(name) !== peerUrls[0]);
  return twin
    ? [problemOf('same-name', null, `${twin.name}, at ${twin.peerUrls[0]} and ${lastUrls.get(twin.name)}`)]
    : [];
}

function standbyProblems({ standbys }: ClusterView): Problem[] {
  const down = unreachableStandbys(standbys, performance.now());
  if (down.length === 0) return [];
  const problem = problemOf('standbys-unreachable', null, describeStandbys(down, 'unreachable'));
  if (down.length > MAX_STANDBYS_IN_COMMAND) return [problem];
  const named = ({ registrationId: id, name }: StandbyView) => ({ id, name });
  const words = down.map((one) => memberArgument(named(one), standbys.map(named))).sort();
  const [them, theyAre] = down.length === 1 ? ['its', 'it is'] : ['their', 'they are'];
  const says = (command: string) => `Check ${them} process and network. If ${theyAre} gone for good, run ${command}.`;
  return [withCommand(problem, ['standby', 'remove', ...words], says)];
}

function memberProblems(view: ClusterView, policy: Policy, state: ReplicatedState): Problem[] {
  const { members, alarms, lastIndex } = view;
  const whyStalled = (id: number): string => {
    const member = members.find((one) => one.id === id);
    const isBehind = member !== undefined && fallsBehind(member, policy, member.track.lookedAtMs);
    return isBehind
      ? `it stores entries, but no faster than clients write, and is ${lastIndex - member.match} behind`
      : '';
  };
  return [
    ...members.flatMap((member) => {
      const { id, fault, answers, recovering, slowByMs } = member;
      const machine = namedMember(state, id);
      if (fault != null) return problemOf(fault, machine);
      if (!answers) return hasRun(member) ? problemOf('unreachable', machine) : [];
      if (recovering) return problemOf('recovering', machine);
      return slowByMs ? problemOf('slow', machine, `its lag has reached ${(slowByMs / 1000).toFixed(1)} s`) : [];
    }),
    ...alarms.map(({ alarm, memberId }) =>
      problemOf(alarm, namedMember(state, memberId), alarm === 'stalled' ? whyStalled(memberId) : ''),
    ),
  ];
}
