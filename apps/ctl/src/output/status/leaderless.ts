// The status of a cluster whose leader does not answer: who is left, and what an operator can do. It claims only what
// this machine has seen, since a member that it cannot reach may be up.

import type { ClusterPicture } from '@understudy/client';
import { recoveryAdvice } from '@understudy/membership';
import { ClusterStatusResponse } from '@understudy/protocol';
import type { Survey, SurveyedMember } from '../../cluster-survey.js';
import { hexId } from '../byte-text.js';
import type { Report } from '../report.js';
import { lastKnown, recentEvents, resourceTable } from './observed.js';
import { answerCount, endpointOf, inLadderOrder, nameOf, screen, withoutIds } from './screen.js';

interface Count {
  readonly up: readonly SurveyedMember[];
  readonly down: readonly SurveyedMember[];
  readonly quorum: number;
  readonly leader: Survey['leader'];
}

export function leaderlessReport(
  { clusterId, members: found, leader }: Survey,
  columns: number,
  picture?: ClusterPicture,
): Report<ClusterStatusResponse> {
  const members = [...found].sort((a, b) => inLadderOrder(a.member, b.member));
  const voters = members.filter(({ member }) => member.role === 'voter');
  const count: Count = {
    up: voters.filter(({ view }) => view !== undefined),
    down: voters.filter(({ view }) => view === undefined),
    quorum: Math.floor(voters.length / 2) + 1,
    leader,
  };
  const lastIndex = Math.max(...members.map(({ view }) => view?.lastIndex ?? 0));
  const lagOf = ({ view }: SurveyedMember): number => lastIndex - (view?.lastIndex ?? lastIndex);
  const rows = members.map((each) => {
    const { member, view } = each;
    const lag = view === undefined ? '-' : String(lagOf(each));
    return [member.name || '-', member.role, stateOf(each), lag, endpointOf(member), hexId(member.id)];
  });
  const problems = problemsOf(members);
  const machines = { titles: ['NAME', 'ROLE', 'STATE', 'LAG', 'ENDPOINT', 'ID'], rows };
  const lines = screen(
    [
      ['CLUSTER', summary(clusterId, count)],
      ['MACHINES', machines],
      ['PROBLEMS', problems],
      ['WHAT TO DO', advice(count, members)],
      ['LAST KNOWN', lastKnown(picture)],
      ['RECENT', recentEvents(picture).map(withoutIds)],
      ['RESOURCES', resourceTable(picture)],
    ],
    columns,
  );
  const answer = ClusterStatusResponse.create({
    header: { clusterId, memberId: 0, revision: 0, raftTerm: 0 },
    voters: voters.length,
    answeringVoters: count.up.length,
    quorum: count.quorum,
    slack: count.up.length - count.quorum,
    lastIndex,
    members: members.map((each) => ({
      ...each.member,
      started: each.member.clientUrls.length > 0,
      answers: each.view !== undefined,
      lag: lagOf(each),
    })),
    explain: problems,
  });
  return { type: ClusterStatusResponse, answer, lines, tables: [machines] };
}

function summary(clusterId: number, { up, down, quorum, leader }: Count): string[] {
  const cluster = `cluster ${hexId(clusterId)}`;
  const counted = `${answerCount(up.length, up.length + down.length)}, and a leader needs ${quorum}.`;
  if (leader !== undefined) {
    return [`NO ANSWER FROM THE LEADER of ${cluster}, which was last known to be ${nameOf(leader)}.`, counted];
  }
  return [
    `${up.length < quorum ? 'NO QUORUM' : 'NO LEADER'} in ${cluster}: nobody leads.`,
    `${counted} Without one, only serializable reads work.`,
  ];
}

function stateOf({ member, view }: SurveyedMember): string {
  if (view !== undefined) return 'up';
  return member.clientUrls.length === 0 ? 'not asked' : 'no answer';
}

function problemsOf(members: readonly SurveyedMember[]): string[] {
  const down = members.filter(({ view }) => view === undefined).map(({ member }) => nameOf(member));
  // It is no news that the others cannot reach a member that is down.
  const isNews = (fault: string): boolean => !down.some((name) => fault.startsWith(`member ${name} `));
  return members.flatMap(({ member, view, failure }) =>
    (view?.faults.filter(isNews) ?? [failure]).map((text) => `${nameOf(member)}: ${text}`),
  );
}

function advice({ up, quorum, leader }: Count, members: readonly SurveyedMember[]): string[] {
  const steps = recoveryAdvice(
    members.map(({ member, view }) => ({
      name: nameOf(member),
      isVoter: member.role === 'voter',
      answers: view !== undefined,
      logEnd: view?.logEnd,
    })),
  );
  if (up.length >= quorum) return steps;
  return [
    ...(leader === undefined ? [] : ['The voters may be up, and only out of reach from here. If they are down:']),
    ...steps.map((step, at) => `${at + 1}. ${step}`),
  ];
}
