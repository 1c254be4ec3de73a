/**
 * The rules of generations for a name that leads to two clusters. Both sides compute the same order. The lower one yields,
 * and until then neither serves. Pure.
 */
import { compare } from '../identity/compare.js';
import type { Identity } from '../identity/identity.js';
import { bareReport } from '../peers/cluster-memory.js';
import type { GenerationReport, ReplacedCluster } from '../peers/generation-report.js';
import type { Withhold, Yield } from './decision.js';

/** The revision of a store that was never written to. */
const EMPTY_REVISION = 1;

type Machines = readonly GenerationReport[];

export function hasLeader({ member }: GenerationReport): boolean {
  return Boolean(member?.leaderId);
}

/** Whether the cluster of `one` has replaced that of `other`. If each says so, neither has. */
export function hasReplaced(one: GenerationReport, other: GenerationReport, all: Machines): boolean {
  const claims = (later: GenerationReport, { clusterId }: GenerationReport): boolean =>
    clusterOf(later, all).some(({ replaced }) => replaced.some((former) => former.clusterId === clusterId));
  return claims(one, other) && !claims(other, one);
}

/** A member of a working cluster that has replaced this machine's. */
export function findSuccessor(own: GenerationReport, all: Machines): GenerationReport | undefined {
  return all.find((other) => hasLeader(other) && hasReplaced(other, own, all));
}

export function yieldTo({ clusterId, peerUrl }: GenerationReport, replaced: readonly ReplacedCluster[]): Yield {
  const reason = `cluster ${clusterId} at ${peerUrl} takes the place of the one that this copy was in`;
  return { kind: 'yield', cluster: bareReport(clusterId ?? ''), peerUrl, replaced, reason };
}

/** For a machine whose cluster has a leader. Null if it may serve. */
export function checkRivals(own: GenerationReport, all: Machines, mayGiveUp: boolean): Yield | Withhold | null {
  const clones = all.filter(
    (other) => hasLeader(own) && hasLeader(other) && compare(identityOf(own), identityOf(other)).relation === 'fork',
  );
  const original = clones.find((other) => precedes(rankOfClone(other), rankOfClone(own)));
  // Only a clone that has served can have writes of its own.
  if (original !== undefined && (mayGiveUp || !hasServed(own))) return yieldTo(original, []);

  const rivals = all.filter((other) => other.clusterId !== own.clusterId && hasLeader(other));
  const winner = rivals.find(
    (other) => !hasReplaced(own, other, all) && precedes(rankOfCluster(other, all), rankOfCluster(own, all)),
  );
  if (winner !== undefined && hasLeader(own) && (mayGiveUp || !hasData(own))) {
    return yieldTo(winner, [{ clusterId: own.clusterId ?? '', cause: 'clusters-met', lost: 'everything' }]);
  }
  // A newcomer withholds by itself, and must not interrupt a cluster that serves.
  const rival = [...clones, ...rivals].find((other) => hasServed(other) || !hasServed(own));
  if (rival === undefined) return null;
  const advice = mayGiveUp ? 'one of them is about to yield' : 'call cluster.recover() on a copy of the one to keep';
  const next = rival.processId === '' ? 'it runs an earlier release: restart it without its data' : advice;
  return { kind: 'withhold', reason: `peers leads to a second cluster, at ${rival.peerUrl}; ${next}` };
}

function identityOf({ clusterId, processId, member }: GenerationReport): Identity {
  const { id, leaderId = '', voterSets = [] } = member ?? {};
  return { clusterId: clusterId ?? '', process: processId, id, leaderId, voterIds: voterSets.flat() };
}

type Rank = readonly (number | string | boolean)[];

/** Each side compares its present rank with an earlier one of the other. Revisions only rise, so they cannot both lose. */
function rankOfClone(machine: GenerationReport): Rank {
  const { isRequested, member, processId } = machine;
  return [isRequested, member?.revision ?? 0, member?.logEnd?.term ?? 0, seniorityOf(machine), processId];
}

function rankOfCluster(machine: GenerationReport, all: Machines): Rank {
  const cluster = clusterOf(machine, all);
  return [
    cluster.some(({ isRequested }) => isRequested),
    cluster.some(hasData),
    Math.max(...cluster.map(({ member }) => member?.voterSets[0]?.length ?? 0)),
    Math.max(...cluster.map(seniorityOf)),
    machine.clusterId ?? '',
  ];
}

function precedes(one: Rank, other: Rank): boolean {
  const at = one.findIndex((value, index) => value !== other[index]);
  return (one[at] ?? 0) > (other[at] ?? 0);
}

function clusterOf({ clusterId }: GenerationReport, all: Machines): Machines {
  return all.filter((machine) => machine.clusterId === clusterId);
}

function seniorityOf({ servingSinceMs }: GenerationReport): number {
  return -(servingSinceMs ?? Number.POSITIVE_INFINITY);
}

function hasServed({ servingSinceMs }: GenerationReport): boolean {
  return servingSinceMs !== null;
}

function hasData({ member }: GenerationReport): boolean {
  return (member?.revision ?? 0) > EMPTY_REVISION;
}
