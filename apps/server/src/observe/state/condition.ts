/** The condition of a cluster in a word and in a sentence, and what to do if it has no leader. Pure. */
import { type ClusterState, ClusterStatusResponse } from '@understudy/protocol';
import { listed, nameOf } from './member-name.js';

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

function withoutLeader({ servedBy }: ClusterState, status: ClusterStatusResponse): Judgement {
  const { members, voters, answeringVoters, quorum } = status;
  const here = nameOf(members.find(({ id }) => id === servedBy) ?? { id: servedBy, name: '' });
  const peers = 'that the members reach each other at their peer URLs, and read their logs.';
  if (voters === 0) {
    const summary = `${here} has not heard from its cluster yet.`;
    return { condition: 'no-leader', summary, advice: [`Check ${peers}`] };
  }
  const reach = `${here} reaches ${answeringVoters} of ${count(voters)}`;
  if (answeringVoters >= quorum) {
    const advice = ['Wait: an election takes a few seconds.', `If it stays so, check ${peers}`];
    return { condition: 'no-leader', summary: `No leader answers. ${reach}, which are enough to elect one.`, advice };
  }
  const down = members
    .filter(({ role, answers }) => role === 'voter' && !answers)
    .map(nameOf)
    .sort();
  const missing = quorum - answeringVoters;
  const which =
    missing === down.length ? listed(down) : missing === 1 ? listed(down, 'or') : `${missing} of ${listed(down)}`;
  const [fullest] = members.filter(({ answers }) => answers).sort((a, b) => b.match - a.match);
  return {
    condition: 'no-quorum',
    summary: `No quorum: ${reach}, and a leader needs ${quorum}. Only serializable reads work here.`,
    advice: [
      `Start ${which} again with the same data directory, or mend the network. That loses nothing.`,
      `Only if they are gone for good, and not just out of reach from ${here}: stop all members, and run "ctl recover DATA-DIR" on ${fullest === undefined ? here : nameOf(fullest)}, which has the longest log of those that answer. It says what may be lost, and asks first. Or restore a backup.`,
    ],
  };
}

function count(voters: number): string {
  return `${voters} ${voters === 1 ? 'voter' : 'voters'}`;
}

/** `1 voter may fail` */
export function tolerance(voters: number): string {
  return `${voters === 0 ? 'no voter' : count(voters)} may fail`;
}
