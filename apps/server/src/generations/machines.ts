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
  return clusterOf(machine, all).some(({ mayYield }) => mayYield);
}

/** A machine may have answered at several addresses. */
export function countOf(machines: Machines): number {
  return new Set(machines.map(({ peerUrl }) => peerUrl)).size;
}

export function hasLeader({ member }: GenerationReport): boolean {
  return Boolean(member?.leaderId);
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
function otherMachineIn({ generation: other }: Sighting, own: GenerationReport): GenerationReport | null {
  if (other === undefined || other.processId === own.processId) return null;
  const isRelated =
    other.clusterId === own.clusterId || other.replaced.some(({ clusterId }) => clusterId === own.clusterId);
  const sharesName = other.names.some((name) => own.names.includes(name));
  return isRelated || sharesName ? other : null;
}
