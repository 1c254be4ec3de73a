/** The problems that a member sees without asking another. Metrics and every status start from these. */

import type { KeptData } from '@understudy/cluster/internal/directory';
import { namedMember, ownFault } from '@understudy/cluster/internal/machine';
import { type Problem, problemOf } from '@understudy/membership';
import { AlarmType } from '@understudy/mvcc';
import { binaryBytes } from '@understudy/protocol/internal';
import type { Member } from '../member.js';
import { migrationProblems } from '../migration-status.js';
import { certificateProblems } from './certificate-problems.js';
import { DETECTORS } from './detectors.js';
import { noSpaceProblem } from './space-problems.js';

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

/** The replicated alarms, which stop writes. */
export function storeAlarms(member: Member): Problem[] {
  const { state } = member;
  return state.mvcc.alarms
    .list()
    .map(({ type, memberId }) =>
      type === AlarmType.corrupt
        ? problemOf('CORRUPT', namedMember(state, memberId))
        : noSpaceProblem(member, memberId),
    );
}

export function localProblems(member: Member): Problem[] {
  const { state } = member;
  return [
    ...storeAlarms(member),
    ...ownProblems(member),
    ...migrationProblems(member),
    ...member.peerFaults().map(({ memberId, cause }) => problemOf('unreachable', namedMember(state, memberId), cause)),
  ];
}
