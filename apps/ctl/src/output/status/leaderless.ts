// The status of a cluster whose leader does not answer: who is left, and what an operator can do. It claims only what
// this machine has seen, since a member that it cannot reach may be up.

import type { ClusterPicture } from '@understudy/client';
import { type ClusterState, ClusterStatusResponse, type LadderMember } from '@understudy/protocol';
import { hexId } from '../byte-text.js';
import type { Report } from '../report.js';
import { lastKnown, recentEvents, resourceTable } from './observed.js';
import { performanceSections, withPerformance } from './performance.js';
import {
  answerCount,
  endpointOf,
  headline,
  healthLine,
  inLadderOrder,
  type Layout,
  nameOf,
  problemLines,
  withNames,
} from './screen.js';

/** `picture` is what one member remembers. */
export function leaderlessReport(
  state: ClusterState,
  layout: Layout,
  picture?: ClusterPicture,
): Report<ClusterStatusResponse> {
  const { status = ClusterStatusResponse.create(), problems } = state;
  const members = [...status.members].sort(inLadderOrder);
  const rows = members.map((member) => {
    const lag = member.answers ? String(member.lag) : '-';
    return [member.name || '-', member.role, stateOf(member), lag, endpointOf(member), hexId(member.id)];
  });
  const machines = { titles: ['NAME', 'ROLE', 'STATE', 'LAG', 'ENDPOINT', 'ID'], rows };
  const measured = performanceSections(picture);
  const lines = layout(
    [
      // A leader that the members still follow may only be out of reach from here.
      ['CLUSTER', [...(status.leader === 0 ? [healthLine(state)] : []), ...summary(status)]],
      ['MACHINES', machines],
      ['PROBLEMS', problemLines(state)],
      ['WHAT TO DO', adviceLines(status, state.advice)],
      ['LAST KNOWN', lastKnown(picture)],
      ['RECENT', recentEvents(picture).map((text) => withNames(text, state))],
      ['RESOURCES', resourceTable(picture)],
      ...measured,
    ],
    state,
  );
  // Scripts take a leader in the answer for one that has answered.
  const answer = {
    ...status,
    leader: 0,
    members: withPerformance(members, picture),
    problems,
    explain: problems?.items.map(({ text }) => text) ?? [],
  };
  return {
    type: ClusterStatusResponse,
    answer,
    knownZeros: ['failure_tolerance', 'answering_voters', 'slack', 'answers'],
    health: status.leader === 0 ? headline(state).level : 'Unknown',
    lines,
    tables: [machines, ...measured.map(([, table]) => table)],
  };
}

function summary(status: ClusterStatusResponse): string[] {
  const { header, members, voters, answeringVoters, quorum } = status;
  const leader = members.find(({ id }) => id === status.leader);
  const cluster = `cluster ${hexId(header?.clusterId ?? 0)}`;
  const counted = `${answerCount(answeringVoters, voters)}, and a leader needs ${quorum}.`;
  if (leader !== undefined) {
    return [`NO ANSWER FROM THE LEADER of ${cluster}, which was last known to be ${nameOf(leader)}.`, counted];
  }
  return [
    `${answeringVoters < quorum ? 'NO QUORUM' : 'NO LEADER'} in ${cluster}: no member is the leader.`,
    `${counted} Without one, only serializable reads work.`,
  ];
}

function stateOf({ answers, started }: LadderMember): string {
  if (answers) return 'up';
  return started ? 'no answer' : 'not asked';
}

function adviceLines({ slack, leader }: ClusterStatusResponse, steps: readonly string[]): readonly string[] {
  if (slack >= 0) return steps;
  return [
    ...(leader === 0 ? [] : ['The voters may be up, and only out of reach from here. If they are down:']),
    ...steps.map((step, at) => `${at + 1}. ${step}`),
  ];
}
