/**
 * Whether a cluster has kept its quorum. It has if it never lacked a leader for as long as a machine takes to count as gone.
 * So elections, quick restarts and rollouts do not interrupt it: machines store the tenure, and pass it to newcomers. Pure.
 */
import { DEFAULT_LEASE_MS, type Policy } from './decision.js';
import { clusterOf, hasLeader, isPassive, type Machines } from './machines.js';
import type { GenerationReport, Tenure } from './report.js';

export interface OwnTenure extends Tenure {
  readonly clusterId: string;
  /** When this machine last had a leader. By the wall clock, which also runs while a machine is off or suspended. */
  readonly ledAtMs: number;
}

/** No generation starts before the leases have expired, however short `goneAfterMs` is. */
export function maxOutageMs({ goneAfterMs }: Policy): number {
  return Math.max(goneAfterMs, DEFAULT_LEASE_MS);
}

export function tenureAt(own: OwnTenure | null, clusterId: string | null, wallMs: number, policy: Policy): Tenure {
  if (own === null || own.clusterId !== clusterId) return { createdAtMs: null, quorumSinceMs: null };
  const isUnbroken = Math.abs(wallMs - own.ledAtMs) <= maxOutageMs(policy);
  return { createdAtMs: own.createdAtMs, quorumSinceMs: isUnbroken ? own.quorumSinceMs : null };
}

/** The tenure of this machine's cluster. Other standbys are no witnesses, since they notice the loss of a leader late. */
export function tenureOf(machine: GenerationReport, all: Machines): Tenure {
  const tenures = [machine, ...clusterOf(machine, all).filter(({ member }) => member !== null)].map(reportedBy);
  return {
    createdAtMs: earliest(tenures.map(({ createdAtMs }) => createdAtMs)),
    quorumSinceMs: earliest(tenures.map(({ quorumSinceMs }) => quorumSinceMs)),
  };
}

/** An earlier release knows only since when its process serves. */
export function reportedBy(machine: GenerationReport): Tenure {
  const isKnown = hasLeader(machine) && !isPassive(machine);
  return machine.tenure ?? { createdAtMs: null, quorumSinceMs: isKnown ? machine.servingSinceMs : null };
}

function earliest(times: readonly (number | null)[]): number | null {
  const known = times.filter((time) => time !== null);
  return known.length === 0 ? null : Math.min(...known);
}
