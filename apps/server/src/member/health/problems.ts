/** The problems that a member sees without asking another. Metrics and every status start from these. */

import type { KeptData } from '@understudy/cluster/internal/directory';
import { namedMember, ownFault } from '@understudy/cluster/internal/machine';
import { type Problem, problemOf } from '@understudy/membership';
import { AlarmType } from '@understudy/mvcc';
import { binaryBytes } from '@understudy/protocol/internal';
import type { ReplicatedState } from '@understudy/state-machine';
import type { Member } from '../member.js';
import { migrationProblems } from '../migration-status.js';
import { certificateProblems } from './certificate-problems.js';
import { DETECTORS } from './detectors.js';

/** The share of the quota or of the memory at which their alerts fire too. */
const NEARLY_FULL = 0.8;
const WITHOUT_HISTORY = {
  quota: 'No history is left to discard. Delete keys and compact, or raise --quota-backend-bytes on all members.',
  memory: 'No history is left to discard. Delete keys and compact, revoke leases, or give the voters more memory.',
};

/** The conditions that are problems of the same name, without details. */
const OWN_CONDITIONS = ['disk-stalled', 'disk-failed', 'disk-full', 'withheld'] as const;

/** What this member has found in itself. Its report carries them to every member that is observed. */
export function ownProblems(member: Member): Problem[] {
  const self = { id: member.id, name: member.config.name };
  const { identity, repair } = member.findings;
  const problems = OWN_CONDITIONS.filter((code) => DETECTORS[code](member) !== null).map((code) =>
    problemOf(code, self),
  );
  // Any other member may only be behind.
  if (member.node.isLeader && DETECTORS['auth-pending'](member) !== null)
    problems.push(problemOf('auth-pending', self));
  // A reader needs no vote.
  if (ownFault(member.node) === 'vote-lost' && !member.isReader) problems.push(problemOf('vote-lost', self));
  const syncMs = member.slowSyncMs();
  if (syncMs !== undefined) problems.push(problemOf('disk-slow', self, `a sync takes ${(syncMs / 1000).toFixed(1)}s`));
  const shortage = member.isLearner ? member.memory.ownShortage() : null;
  if (shortage !== null) problems.push(problemOf('low-memory', self, shortage));
  if (identity.secondLeader) problems.push(problemOf('second-leader', self, identity.secondLeader.detail));
  if (identity.addressChange) problems.push(problemOf('address-changed', self, identity.addressChange));
  // A pod compares its cluster with the record of its StatefulSet, and has another way out.
  if (identity.separateClusters && member.config.statefulSet === null)
    problems.push({ ...problemOf('other-cluster', self, identity.separateClusters), remedy: member.advice.unite });
  problems.push(...certificateProblems(self, member.findings.certificates()));
  const kept = member.keptData();
  if (kept) problems.push(keptDataProblem(self, kept));
  const attached = member.findings.problem();
  if (attached) problems.push(problemOf(attached.code, self, attached.detail));
  if (member.isCorrupt) {
    const { obstacle } = repair;
    const whole = member.isOutvoted ? 'a majority of the voters has other keys' : 'its whole state is being replaced';
    const detail = member.state.integrity.status().corruption?.detail ?? whole;
    problems.push(obstacle === '' ? problemOf('repairing', self, detail) : problemOf('repair-blocked', self, obstacle));
  }
  return [...problems, ...member.watchedProblems.flatMap((current) => current())];
}

export function keptDataProblem(machine: Parameters<typeof problemOf>[1], { names, bytes }: KeptData): Problem {
  return problemOf('data-set-aside', machine, `${binaryBytes(bytes)} in ${names.join(', ')}`);
}

/** The replicated alarms, which stop writes. `shortage` says whose memory is full, if that is the cause. */
export function storeAlarms(state: ReplicatedState, shortage: string | null = null): Problem[] {
  return state.mvcc.alarms
    .list()
    .map(({ type, memberId }) =>
      type === AlarmType.corrupt
        ? problemOf('CORRUPT', namedMember(state, memberId))
        : noSpaceProblem(state, memberId, shortage),
    );
}

function noSpaceProblem(state: ReplicatedState, memberId: number, shortage: string | null): Problem {
  const problem = problemOf('NOSPACE', namedMember(state, memberId), shortage ?? '');
  if (state.mvcc.compactedRevision < state.mvcc.revision) return withRevision(problem, state);
  const remedy = WITHOUT_HISTORY[shortage === null ? 'quota' : 'memory'];
  return { ...problem, remedy: `${remedy} Then run "ctl defrag --cluster" and "ctl alarm disarm".` };
}

/** The warning that precedes NOSPACE, for the limit that comes first. */
export function spaceProblems(member: Member): Problem[] {
  const { state } = member;
  const [quota, memory] = [quotaShare(member), member.memory.usedShare()];
  if (Math.max(quota, memory) <= NEARLY_FULL || state.mvcc.alarms.active(AlarmType.noSpace)) return [];
  const problem =
    quota >= memory
      ? problemOf('quota-nearly-full', null, `${Math.round(100 * quota)}% of its quota is used`)
      : problemOf(
          'memory-nearly-full',
          null,
          `it takes ${Math.round(100 * memory)}% of what the smallest voter has for it`,
        );
  const { revision, compactedRevision } = state.mvcc;
  if (compactedRevision < revision)
    return [{ ...withRevision(problem, state), command: { args: ['compact', String(revision)] } }];
  return [{ ...problem, remedy: WITHOUT_HISTORY[quota >= memory ? 'quota' : 'memory'] }];
}

/** Makes the remedy's command ready to paste. */
function withRevision(problem: Problem, { mvcc }: ReplicatedState): Problem {
  return { ...problem, remedy: problem.remedy.replace('REVISION', String(mvcc.revision)) };
}

/** NOSPACE outlasts its cause, and a needless compaction would discard history. Another member may still be full. */
function withDisarmAdvice(alarm: Problem, member: Member): Problem {
  const share = quotaShare(member);
  if (alarm.code !== 'NOSPACE' || share > NEARLY_FULL || member.memory.shortage() !== null || member.diskFull())
    return alarm;
  const usage = `${member.config.name} uses only ${Math.round(100 * share)}% of its quota`;
  return {
    ...alarm,
    command: { args: ['alarm', 'disarm'] },
    remedy: `Run "ctl alarm disarm": ${usage}. If the alarm returns, check the quota and the disk of each member, or delete keys and compact.`,
  };
}

function quotaShare({ state, config }: Member): number {
  return state.mvcc.stats().bytes / config.quotaBackendBytes;
}

export function localProblems(member: Member): Problem[] {
  const { state } = member;
  return [
    ...storeAlarms(state, member.memory.shortage()).map((alarm) => withDisarmAdvice(alarm, member)),
    ...ownProblems(member),
    ...migrationProblems(member),
    ...member.peerFaults().map(({ memberId, cause }) => problemOf('unreachable', namedMember(state, memberId), cause)),
  ];
}
