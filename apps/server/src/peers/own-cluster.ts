/** Compares the cluster that a machine belongs to with one that answers, and says what to do if they differ. Pure. */
import type { ClusterReport } from '@understudy/state-machine';
import { areDifferentFoundings, type Founders, foundersIn, mergeFounders } from './founders.js';

export interface OwnCluster {
  readonly clusterId: string;
  readonly founders?: Founders;
}

/** `recovered`: a survivor of the own cluster was made a new one by force. */
export type Relation = 'same' | 'recovered' | 'other-founding' | 'other-cluster';

export function relationTo(own: OwnCluster, report: ClusterReport): Relation {
  if (report.clusterId !== own.clusterId)
    return report.formerClusterId === own.clusterId ? 'recovered' : 'other-cluster';
  return areDifferentFoundings(own.founders ?? {}, foundersIn(report)) ? 'other-founding' : 'same';
}

/** In words, what the reported cluster is to a machine that does not belong to it. */
export function describeOther(own: OwnCluster, report: ClusterReport): string {
  switch (relationTo(own, report)) {
    case 'recovered':
      return `cluster ${own.clusterId} was recovered as cluster ${report.clusterId}, without this machine`;
    case 'other-founding':
      return `cluster ${own.clusterId} was founded or restored twice, and the members that answer have another store than this machine knows`;
    default:
      return `this machine belongs to cluster ${own.clusterId}, but the members that answer are cluster ${report.clusterId}: they were founded separately, or not restored from the same snapshot file with the same flags`;
  }
}

export const JOIN_ADVICE =
  'to let this machine join them, stop it and start it with an empty data directory and --join';

/** The reports that a standby follows: those of its cluster, or of the one that was recovered from it. */
export function reportsToFollow(own: OwnCluster, reports: readonly ClusterReport[]): ClusterReport[] {
  const same = reports.filter((report) => relationTo(own, report) === 'same');
  const recovered = reports.filter((report) => relationTo(own, report) === 'recovered');
  return recovered.length === 0 || same.some(({ leaderId }) => leaderId !== '') ? same : recovered;
}

/** A standby keeps the founders that it has learned: the messages of the leader do not name them. */
export function withFounders(known: ClusterReport | null, latest: ClusterReport): ClusterReport {
  const kept = known?.clusterId === latest.clusterId ? (known.founders ?? {}) : {};
  return { ...latest, founders: mergeFounders(kept, foundersIn(latest)) };
}
