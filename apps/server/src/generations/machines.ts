/** What the reports of several machines say about their clusters. Pure. */
import { quorumSize } from '@understudy/membership';
import type { GenerationReport, ReplacedCluster, Sighting } from './report.js';

export type Machines = readonly GenerationReport[];

/** This machine, and the others of its deployment that have answered. */
export function machinesIn(own: GenerationReport, sightings: readonly Sighting[]): Machines {
  return [own, ...sightings.flatMap((sighting) => otherMachineIn(sighting, own) ?? [])];
}

export function clusterOf({ clusterId }: GenerationReport, all: Machines): Machines {
  return all.filter((machine) => machine.clusterId === clusterId);
}

export function isAskedToYield(machine: GenerationReport, all: Machines): boolean {
  return clusterOf(machine, all).some(({ mayYield }) => mayYield === true);
}

/** A machine may have answered at several addresses. */
export function countOf(machines: Machines): number {
  return new Set(machines.map(({ peerUrl }) => peerUrl)).size;
}

export function hasLeader({ member }: GenerationReport): boolean {
  return Boolean(member?.leaderId);
}

/** Whether the machine runs a release without generations. */
export function isPassive({ processId }: GenerationReport): boolean {
  return processId === '';
}

/** What the cluster of `one` says about having replaced that of `other`. */
export function claimOn(one: GenerationReport, other: GenerationReport, all: Machines): ReplacedCluster | undefined {
  return clusterOf(one, all)
    .flatMap(({ replaced }) => replaced)
    .find(({ clusterId }) => clusterId === other.clusterId);
}

/** If each cluster says that it has replaced the other, neither has. */
export function hasReplaced(one: GenerationReport, other: GenerationReport, all: Machines): boolean {
  return claimOn(one, other, all) !== undefined && claimOn(other, one, all) === undefined;
}

/** Whether these machines of one cluster can elect a leader. */
export function hasQuorum(cluster: Machines): boolean {
  const members = cluster.flatMap(({ member }) => member ?? []);
  const [newest] = members.toSorted((one, other) => other.appliedIndex - one.appliedIndex);
  const isPresent = (voter: string): boolean => members.some(({ id, canVote }) => id === voter && canVote);
  const sets = newest?.voterSets ?? [];
  return sets.length > 0 && sets.every((voters) => voters.filter(isPresent).length >= quorumSize(voters.length));
}

/** Null if the answer is this machine's own, or not from a machine of this deployment. */
function otherMachineIn(answer: Sighting, own: GenerationReport): GenerationReport | null {
  const other = answer.generation ?? ofEarlierRelease(answer);
  if (other === null || other.processId === own.processId) return null;
  const isRelated =
    other.clusterId === own.clusterId || other.replaced.some(({ clusterId }) => clusterId === own.clusterId);
  const sharesName = isPassive(other) ? !answer.isUnlisted : other.names.some((name) => own.names.includes(name));
  return isRelated || sharesName ? other : null;
}

/** Such a machine counts for its cluster's quorum, but neither nominates, starts a generation, nor yields. */
function ofEarlierRelease(answer: Sighting): GenerationReport | null {
  if (answer.machine === undefined) return null;
  const { peerUrl, memberId: id = '' } = answer.machine;
  const passive = { processId: '', names: [], replaced: [], nominee: null, isListed: false, isRequested: false };
  const base = { ...passive, peerUrl, servingSinceMs: 0, isIdle: false, absentMs: {}, member: null };
  if (answer.kind !== 'member') return { ...base, clusterId: answer.kind === 'remembers' ? answer.clusterId : null };
  const { clusterId, leaderId, appliedIndex, members, revision = appliedIndex } = answer.report;
  const voterSets = [members.filter(({ isLearner }) => !isLearner).map((voter) => voter.id)];
  // A learner may still name a leader that has died.
  const member = {
    id,
    leaderId: voterSets.flat().includes(id) ? leaderId : '',
    voterSets,
    appliedIndex,
    revision,
    canVote: true,
    logEnd: null,
  };
  return { ...base, clusterId, member };
}
