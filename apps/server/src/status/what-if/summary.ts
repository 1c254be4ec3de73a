/** A timeline in a sentence or two, for whoever has to confirm it. Pure. */
import { formatDuration } from '@understudy/membership';
import type { TimelineStep } from '@understudy/protocol';
import { tolerance } from '../state/condition.js';
import { labelOf, some } from './machines.js';

export function summaryOf(steps: readonly TimelineStep[]): string {
  const [now, ...later] = steps as [TimelineStep, ...TimelineStep[]];
  const last = later.at(-1);
  if (last === undefined) return `Nothing happens; ${tolerance(now.failureTolerance)}.`;
  if (last.type === 'no-quorum') {
    if (2 * last.answeringVoters > last.voters)
      return 'The quorum is lost: the remaining voters cannot elect a leader together. Writes stop until voters return.';
    return `The quorum is lost: ${last.answeringVoters} of ${last.voters} voters would answer. Writes stop until voters return.`;
  }
  const voters = votersOf(last);
  const end =
    voters === votersOf(now)
      ? 'The voters stay the same.'
      : `In the end ${voters} ${last.voters === 1 ? 'votes' : 'vote'}.`;
  return `${course(now, later, last)} ${end}`;
}

function course(now: TimelineStep, later: readonly TimelineStep[], last: TimelineStep): string {
  const lowest = Math.min(...later.map(({ failureTolerance }) => failureTolerance));
  const [from, to] = [now.failureTolerance, last.failureTolerance];
  const when = timeOf(later[later.findLastIndex(({ failureTolerance }) => failureTolerance !== to) + 1] ?? now);
  if (lowest >= from) {
    return to === from
      ? `The failure tolerance stays at ${from}.`
      : `The failure tolerance rises from ${from} to ${to} ${when}.`;
  }
  const falls = `The failure tolerance falls from ${from} to ${lowest}`;
  return to === lowest ? `${falls}, and stays there.` : `${falls}, and is ${to} ${when}.`;
}

function timeOf({ afterMs, isTimeUnknown }: TimelineStep): string {
  if (isTimeUnknown) return 'after an unknown time';
  return afterMs < 500 ? 'at once' : `after about ${formatDuration(Math.round(afterMs / 1000) * 1000)}`;
}

function votersOf({ machines }: TimelineStep): string {
  return some(machines.filter(({ role }) => role === 'voter' || role === 'leader').map(labelOf));
}
