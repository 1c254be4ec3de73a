/** Gives a test the mode inside a replica, so that it can inject faults. An only voter leads however the machine stalls. */
import { onTestFinished, vi } from 'vitest';
import type { ReplicaOptions } from '../src/index.js';
import { MemberMode } from '../src/machine/member-mode.js';
import type { ReplicaMember } from '../src/replica/replica-member.js';
import { type Machine, machines, startAll, type Words } from './machines.js';

export async function startAsMember(
  machine: Machine,
  options: Partial<ReplicaOptions<Words>> = {},
): Promise<ReplicaMember<Words>> {
  const open = vi.spyOn(MemberMode.prototype, 'open');
  onTestFinished(() => void vi.restoreAllMocks());
  await startAll([machine], options);
  return open.mock.contexts.at(-1) as ReplicaMember<Words>;
}

/** `other` has not started, and lists the voter as its peer. The long election timeout lets every limit outlast a stall. */
export async function onlyVoter(electionTimeoutMs = 20_000) {
  const [voter, other] = await machines(1);
  for (const { options } of [voter, other]) Object.assign(options, { electionTimeoutMs });
  const mode = await startAsMember(voter, { policy: { activeSize: 1 } });
  return { voter, other, mode, node: mode.member.node };
}

export async function voterAndLearner(electionTimeoutMs?: number) {
  const { voter, other: learner, mode: voterMode } = await onlyVoter(electionTimeoutMs);
  await voter.replica.members.addLearner(learner.url);
  return { voter, learner, voterMode, mode: await startAsMember(learner) };
}
