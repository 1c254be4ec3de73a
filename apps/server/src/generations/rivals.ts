/**
 * The rules for a name that leads to two clusters. The one that had its quorum when the other started or came back, and
 * has kept it, goes on serving. The other stops. It gives up its data only if it is known to be a mistake or to have been
 * replaced, or on request. Both sides compute the same order. Pure.
 */
import { type Decision, type Situation, type Withhold, yieldTo } from './decision.js';
import { claimOn, clusterOf, hasLeader, hasQuorum, hasReplaced, isAskedToYield, type Machines } from './machines.js';
import type { GenerationReport } from './report.js';
import { quorumSinceBeside, tenureOf } from './tenure.js';

/** The revision of a store that was never written to. */
const EMPTY_REVISION = 1;

/** The first value that differs decides, and the higher one stays. */
type Rank = readonly (number | string | boolean)[];

/** `isLed` is whether this machine's cluster has a leader. Null if there is no second cluster. */
export function checkRivals(situation: Situation, isLed: boolean): Decision | null {
  const { own, all } = situation;
  const rivals = all.filter((other) => other.clusterId !== own.clusterId && works(other, all));
  const winners = rivals.filter((other) => precedes(rankOfCluster(other, own, all), rankOfCluster(own, other, all)));
  const [first] = winners;
  if (first === undefined) return awaitSuccessor(own, all) ?? prevail(rivals, hasKeptQuorum(own, all));
  for (const winner of winners.filter(hasLeader)) {
    // Such a standby gives up nothing, and does not speak for its cluster.
    if (own.member === null && !(isLed && hasServed(own))) return yieldTo(winner);
    if (!mayGiveUp(situation, winner)) continue;
    const met = { clusterId: own.clusterId ?? '', cause: 'clusters-met', lost: 'everything' } as const;
    return yieldTo(winner, [claimOn(winner, own, all) ?? met]);
  }
  return awaitRequest(first, hasReplaced(own, first, all));
}

/** The same for clusters that run on copies of one directory, and so have one id. */
export function checkClones({ own, all, isAutomatic, needsRequest }: Situation): Decision | null {
  const clones = all.filter((other) => isClone(own, other));
  const winner = clones.find((other) => precedes(rankOfClone(other), rankOfClone(own)));
  const isInService = own.tenure.quorumSinceMs !== null;
  if (winner === undefined) return prevail(clones, isInService);
  // A clone that was ahead has writes of its own, even after the other has caught up with its revision.
  const isDispensable =
    isInService || hasServed(own) ? isAutomatic : !needsRequest && revisionOf(own) <= revisionOf(winner);
  return isDispensable || own.mayYield ? yieldTo(winner) : awaitRequest(winner);
}

/** Two processes run as the same member, or two leaders of one cluster have no voter in common. */
export function isClone(own: GenerationReport, other: GenerationReport): boolean {
  const [ours, theirs] = [own.member, other.member];
  if (!ours?.leaderId || !theirs?.leaderId || own.clusterId !== other.clusterId) return false;
  if (ours.id === theirs.id && own.processId !== other.processId) return true;
  const shareVoter = ours.voterSets.flat().some((id) => theirs.voterSets.flat().includes(id));
  return ours.id === ours.leaderId && theirs.id === theirs.leaderId && !shareVoter;
}

function mayGiveUp({ own, all, isAutomatic }: Situation, winner: GenerationReport): boolean {
  if (isEmpty(own, all) || isAskedToYield(own, all)) return true;
  const claim = claimOn(winner, own, all);
  if (claim?.cause === 'clusters-met') return true;
  const { createdAtMs, quorumSinceMs } = tenureOf(own, all);
  // A quick restart can cost the precedence, but not the data: this cluster served while the other took it for gone.
  if (quorumSinceBeside(own, winner, all) !== quorumSinceMs) return false;
  // The request that replaced this cluster does not cover what it has acknowledged since.
  if (claim !== undefined) return isAutomatic || quorumSinceMs === null;
  const winnerSinceMs = quorumSinceBeside(winner, own, all);
  return isAutomatic && createdAtMs !== null && winnerSinceMs !== null && winnerSinceMs <= createdAtMs;
}

/** A cluster that is not in service waits for its rivals to go: one may have begun to serve since it answered. */
function prevail([rival]: Machines, isInService: boolean): Decision | null {
  if (rival === undefined) return null;
  const text = `peers leads to a second cluster, at ${rival.peerUrl}, which has to yield; its status says what it waits for`;
  return isInService ? { kind: 'serve', warning: text } : { kind: 'withhold', reason: text };
}

/** The voters of a later generation may still be starting. If they are gone, its other copies join this cluster. */
function awaitSuccessor(own: GenerationReport, all: Machines): Withhold | null {
  const witness = all.find((other) => hasReplaced(other, own, all));
  if (witness === undefined || hasKeptQuorum(own, all)) return null;
  return {
    kind: 'withhold',
    reason: `its cluster was replaced by that of ${witness.peerUrl}, whose status says what it waits for`,
  };
}

export function awaitRequest(winner: GenerationReport, isSuccessor = false): Withhold {
  const caution = isSuccessor ? ', but lacks all writes since this cluster replaced it' : '';
  const advice =
    'to join it and give up the data of this one, call cluster.recover({ yield: true }) here; to keep this one, restart the copies of the other without their data';
  return {
    kind: 'withhold',
    needsRequest: true,
    reason: `peers leads to a second cluster, at ${winner.peerUrl}, which takes precedence${caution}; ${advice}`,
  };
}

/** An election does not make way for a rival. */
function works(machine: GenerationReport, all: Machines): boolean {
  return (
    hasLeader(machine) || (machine.member !== null && hasKeptQuorum(machine, all) && hasQuorum(clusterOf(machine, all)))
  );
}

function rankOfCluster(one: GenerationReport, other: GenerationReport, all: Machines): Rank {
  const { createdAtMs } = tenureOf(one, all);
  const quorumSinceMs = quorumSinceBeside(one, other, all);
  const isSuccessor = hasReplaced(one, other, all);
  const isUnused =
    isEmpty(one, all) &&
    !isSuccessor &&
    hasLeader(other) &&
    !isEmpty(other, all) &&
    quorumSinceBeside(other, one, all) === null;
  return [!isUnused, seniority(quorumSinceMs), isSuccessor, seniority(createdAtMs), one.clusterId ?? ''];
}

/** Revisions decide only between clones of which neither is in service. */
function rankOfClone(machine: GenerationReport): Rank {
  const { member, processId, tenure } = machine;
  return [seniority(tenure.quorumSinceMs), revisionOf(machine), member?.logEnd?.term ?? 0, processId];
}

function precedes(one: Rank, other: Rank): boolean {
  const at = one.findIndex((value, index) => value !== other[index]);
  return (one[at] ?? 0) > (other[at] ?? 0);
}

function seniority(sinceMs: number | null): number {
  return -(sinceMs ?? Number.POSITIVE_INFINITY);
}

function hasKeptQuorum(machine: GenerationReport, all: Machines): boolean {
  return tenureOf(machine, all).quorumSinceMs !== null;
}

function hasServed({ servingSinceMs }: GenerationReport): boolean {
  return servingSinceMs !== null;
}

/** Without a leader, a member may not have applied its log. */
function isEmpty(machine: GenerationReport, all: Machines): boolean {
  const cluster = clusterOf(machine, all);
  return cluster.some(hasLeader) && cluster.every((one) => revisionOf(one) <= EMPTY_REVISION);
}

function revisionOf({ member }: GenerationReport): number {
  return member?.revision ?? 0;
}
