/** Completes a state: all its problems, its condition in a word and in a sentence, and advice without a leader. Pure. */

import { nameOf } from '@understudy/cluster/internal/machine';
import { problemOf, rankProblems, recoveryAdvice } from '@understudy/membership';
import { type ClusterState, ClusterStatusResponse } from '@understudy/protocol';
import { clusterHealth, hasExpiredCertificate, hasSlowDisk, reportedProblems } from '@understudy/protocol/internal';
import { problemFields } from './alarms.js';

type Diagnosis = Pick<ClusterState, 'condition' | 'summary' | 'advice'>;

export function diagnosed(known: ClusterState): ClusterState {
  const problems = rankProblems([...(known.problems?.items ?? []), ...reportedProblems(known, problemOf)]);
  const state = { ...known, ...problemFields(problems) };
  const status = state.status ?? ClusterStatusResponse.create();
  return { ...state, ...(state.confirmed ? withLeader(state, status) : withoutLeader(state, status)) };
}

function withLeader(state: ClusterState, status: ClusterStatusResponse): Diagnosis {
  const { voters, answeringVoters, quorum, failureTolerance, wantedVoters = 0 } = status;
  const isAlarming = state.alarms.length > 0 || clusterHealth(state).isUrgent;
  const isWhole =
    failureTolerance === voters - quorum && answeringVoters === voters && voters >= wantedVoters && !isAlarming;
  return {
    condition: isWhole ? 'healthy' : 'degraded',
    summary: `${answeringVoters} of ${count(voters)} ${answeringVoters === 1 ? 'answers' : 'answer'}; ${tolerance(failureTolerance)}.`,
    advice: [],
  };
}

function withoutLeader({ servedBy, reports, problems }: ClusterState, status: ClusterStatusResponse): Diagnosis {
  const { members, voters, answeringVoters, quorum } = status;
  const here = nameOf(members.find(({ id }) => id === servedBy) ?? { id: servedBy, name: '' });
  const advice = recoveryAdvice(
    members.map((member) => ({
      name: nameOf(member),
      isVoter: member.role === 'voter',
      answers: member.answers,
      logEnd: reports.find(({ id }) => id === member.id)?.logEnd,
      hasSlowDisk: hasSlowDisk(problems, member.id),
      hasExpiredCertificate: hasExpiredCertificate(problems, member.id),
    })),
  );
  if (voters === 0) {
    const summary = `${here} has not heard from its cluster yet.`;
    return { condition: 'no-leader', summary, advice };
  }
  const reach = `${here} reaches ${answeringVoters} of ${count(voters)}`;
  if (answeringVoters >= quorum) {
    return { condition: 'no-leader', summary: `No leader answers. ${reach}, which are enough to elect one.`, advice };
  }
  return {
    condition: 'no-quorum',
    summary: `No quorum: ${reach}, and a leader needs ${quorum}. Only serializable reads work here.`,
    advice,
  };
}

function count(voters: number): string {
  return `${voters} ${voters === 1 ? 'voter' : 'voters'}`;
}

/** The failure tolerance, as the end of a sentence. */
export function tolerance(failures: number): string {
  if (failures === 0) return 'one more failure stops writes';
  return `the cluster survives ${failures} ${failures === 1 ? 'failure' : 'failures'}`;
}
