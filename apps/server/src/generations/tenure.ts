/**
 * Whether a cluster has kept its quorum. It has if it never lacked a leader for as long as a machine takes to count as gone.
 * So elections, quick restarts and rollouts do not interrupt it: machines store the tenure, and pass it to newcomers. Pure.
 */
import { DEFAULT_LEASE_MS, type Policy } from './decision.js';
import { clusterOf, type Machines } from './machines.js';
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

/** At another address, the directory may be a clone of one that still serves. */
export function afterRestart(stored: OwnTenure, hasMoved: boolean): OwnTenure {
  const restart = stored.restart?.toMs === null ? stored.restart : { fromMs: stored.ledAtMs, toMs: null };
  return { ...stored, restart, quorumSinceMs: hasMoved ? null : stored.quorumSinceMs };
}

export function tenureAt(own: OwnTenure | null, clusterId: string | null, wallMs: number, policy: Policy): Tenure {
  if (own === null || own.clusterId !== clusterId) return { createdAtMs: null, quorumSinceMs: null };
  const isUnbroken = Math.abs(wallMs - own.ledAtMs) <= maxOutageMs(policy);
  return { createdAtMs: own.createdAtMs, quorumSinceMs: isUnbroken ? own.quorumSinceMs : null, restart: own.restart };
}

/** The tenure of this machine's cluster. Other standbys are no witnesses, since they notice the loss of a leader late. */
export function tenureOf(machine: GenerationReport, all: Machines): Tenure {
  const tenures = [machine, ...clusterOf(machine, all).filter(({ member }) => member !== null)].map(
    ({ tenure }) => tenure,
  );
  return {
    createdAtMs: earliest(tenures.map(({ createdAtMs }) => createdAtMs)),
    quorumSinceMs: earliest(tenures.map(({ quorumSinceMs }) => quorumSinceMs)),
    restart: commonRestart(tenures.filter(({ quorumSinceMs }) => quorumSinceMs !== null)),
  };
}

/** Even a quick restart is an interruption for a cluster that began to serve during it. */
export function quorumSinceBeside(one: GenerationReport, other: GenerationReport, all: Machines): number | null {
  const { quorumSinceMs, restart } = tenureOf(one, all);
  const otherMs = tenureOf(other, all).quorumSinceMs;
  if (restart === undefined || otherMs === null) return quorumSinceMs;
  return restart.fromMs < otherMs && otherMs < (restart.toMs ?? Number.POSITIVE_INFINITY)
    ? restart.toMs
    : quorumSinceMs;
}

/** The time for which all of them were down. */
function commonRestart(tenures: readonly Tenure[]): Tenure['restart'] {
  const restarts = tenures.flatMap(({ restart }) => restart ?? []);
  if (restarts.length === 0 || restarts.length < tenures.length) return undefined;
  return {
    fromMs: Math.max(...restarts.map(({ fromMs }) => fromMs)),
    toMs: earliest(restarts.map(({ toMs }) => toMs)),
  };
}

function earliest(times: readonly (number | null)[]): number | null {
  const known = times.filter((time) => time !== null);
  return known.length === 0 ? null : Math.min(...known);
}
