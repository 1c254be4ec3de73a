/** The problems of a database that is full or nearly full, with remedies that fit its state. */

import { namedMember } from '@understudy/cluster/internal/machine';
import { type Problem, problemOf } from '@understudy/membership';
import { AlarmType } from '@understudy/mvcc';
import type { Member } from '../member.js';

/** The share of the quota or of the memory at which their alerts fire too. */
export const NEARLY_FULL = 0.8;
const WITHOUT_HISTORY = {
  quota: 'No history is left to discard. Delete keys and compact, or raise --quota-backend-bytes on all members.',
  memory: 'No history is left to discard. Delete keys and compact, revoke leases, or give the voters more memory.',
};
const CLEARED_BY_LEADER = `The leader clears the alarm once the voters use at most ${percent(NEARLY_FULL)} of their quota and memory, and no disk is full.`;

export function percent(share: number): string {
  return `${Math.round(100 * share)}%`;
}

/** The alarm that was raised for `memberId`. A disarm is advised only if the leader will leave an alarm. */
export function noSpaceProblem(member: Member, memberId: number): Problem {
  const { state, memory, config, spaceObstacle } = member;
  const shortage = memory.shortage();
  const problem = problemOf('NOSPACE', namedMember(state, memberId), shortage ?? spaceObstacle ?? '');
  const needsDisarm = state.mvcc.alarms.list(AlarmType.noSpace).some(({ origin }) => origin === undefined);
  const ending = needsDisarm ? 'Then run "ctl alarm disarm".' : CLEARED_BY_LEADER;
  const [quotaUsed, memoryUsed] = [quotaShare(member), memory.usedShare()];
  if (Math.max(quotaUsed, memoryUsed) > NEARLY_FULL) {
    const remedy = freeingRemedy(member, problem, quotaUsed >= memoryUsed ? 'quota' : 'memory');
    return { ...problem, remedy: `${remedy} ${ending}` };
  }
  // A needless compaction would discard history.
  if (!needsDisarm) return { ...problem, remedy: ending };
  const usage = `${config.name} uses only ${percent(quotaUsed)} of its quota`;
  return {
    ...problem,
    command: { args: ['alarm', 'disarm'] },
    remedy: `Run "ctl alarm disarm": ${usage}, but an operator or a cluster version below 6 has raised the alarm, so the leader leaves it. If it returns, check the quota of each member.`,
  };
}

/** The warning that precedes NOSPACE, for the limit that comes first. */
export function spaceProblems(member: Member): Problem[] {
  const { alarms, revision, compactedRevision } = member.state.mvcc;
  const [quota, memory] = [quotaShare(member), member.memory.usedShare()];
  if (Math.max(quota, memory) <= NEARLY_FULL || alarms.active(AlarmType.noSpace)) return [];
  const problem =
    quota >= memory
      ? problemOf('quota-nearly-full', null, `${percent(quota)} of its quota is used`)
      : problemOf('memory-nearly-full', null, `it takes ${percent(memory)} of what the smallest voter has for it`);
  const remedy = freeingRemedy(member, problem, quota >= memory ? 'quota' : 'memory');
  return [
    { ...problem, remedy, ...(compactedRevision < revision && { command: { args: ['compact', `${revision}`] } }) },
  ];
}

/** The problem's own remedy, ready to paste, if there is history to discard. */
function freeingRemedy({ state, config }: Member, { remedy }: Problem, limit: keyof typeof WITHOUT_HISTORY): string {
  const { revision, compactedRevision } = state.mvcc;
  if (compactedRevision >= revision) return WITHOUT_HISTORY[limit];
  const pasteable = remedy.replace('REVISION', String(revision));
  if (config.autoCompaction.mode !== 'off') return pasteable;
  // Some apps, such as Kubernetes, compact by themselves.
  const last = compactedRevision < 0 ? 'was never compacted' : `was last compacted at revision ${compactedRevision}`;
  return `${pasteable} Nothing compacts the history automatically, and it ${last}: set --auto-compaction-retention on all members.`;
}

function quotaShare({ state, config }: Member): number {
  return state.mvcc.stats().bytes / config.quotaBackendBytes;
}
