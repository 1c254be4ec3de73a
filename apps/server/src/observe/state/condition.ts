/** The condition of a cluster in a word and in a sentence, and what to do if it has no leader. Pure. */
import { recoveryAdvice } from '@understudy/membership';
import { type ClusterState, ClusterStatusResponse } from '@understudy/protocol';
import { nameOf } from './member-name.js';

type Judgement = Pick<ClusterState, 'condition' | 'summary' | 'advice'>;

export function judged(state: ClusterState): ClusterState {
  const status = state.status ?? ClusterStatusResponse.create();
  return { ...state, ...(state.confirmed ? withLeader(state, status) : withoutLeader(state, status)) };
}

function withLeader({ alarms }: ClusterState, status: ClusterStatusResponse): Judgement {
  const { voters, answeringVoters, quorum, failureTolerance } = status;
  const isWhole = failureTolerance === voters - quorum && answeringVoters === voters && alarms.length === 0;
  return {
    condition: isWhole ? 'healthy' : 'degraded',
    summary: `${answeringVoters} of ${count(voters)} ${answeringVoters === 1 ? 'answers' : 'answer'}; ${tolerance(failureTolerance)}.`,
    advice: [],
  };
}

function withoutLeader({ servedBy, reports }: ClusterState, status: ClusterStatusResponse): Judgement {
  const { members, voters, answeringVoters, quorum } = status;
  const here = nameOf(members.find(({ id }) => id === servedBy) ?? { id: servedBy, name: '' });
  const advice = recoveryAdvice(
    members.map((member) => ({
      name: nameOf(member),
      isVoter: member.role === 'voter',
      answers: member.answers,
      logEnd: reports.find(({ id }) => id === member.id)?.logEnd,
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

/** `1 voter may fail` */
export function tolerance(voters: number): string {
  return `${voters === 0 ? 'no voter' : count(voters)} may fail`;
}
