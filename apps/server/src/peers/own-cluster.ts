/** Compares the cluster that a machine belongs to with one that answers, and says what to do if they differ. Pure. */
import type { ClusterReport } from '@understudy/state-machine';
import {
  areDifferentBootstraps,
  type InitialDirectories,
  initialDirectoriesIn,
  mergeInitialDirectories,
} from './initial-directories.js';

export interface OwnCluster {
  readonly clusterId: string;
  readonly founders?: InitialDirectories;
}

/** `recovered`: a survivor of the own cluster was made a new one by force. */
export type Relation = 'same' | 'recovered' | 'other-bootstrap' | 'other-cluster';

export function relationTo(own: OwnCluster, report: ClusterReport): Relation {
  const { clusterId, formerClusterId, recoveredClusterIds } = report;
  if (clusterId !== own.clusterId)
    return [formerClusterId, recoveredClusterIds].flat().includes(own.clusterId) ? 'recovered' : 'other-cluster';
  return areDifferentBootstraps(own.founders ?? {}, initialDirectoriesIn(report)) ? 'other-bootstrap' : 'same';
}

/** The applied index of a report that lists one voter; null if it lists more. */
export function soleVoterIndex({ members, appliedIndex }: ClusterReport): number | null {
  return members.filter(({ isLearner }) => !isLearner).length === 1 ? appliedIndex : null;
}

/** Whether the cluster is known to have had several voters after it had one at `index`. That one may run on an image. */
export function hasGrownSince(known: ClusterReport, index: number | null): boolean {
  return index !== null && index < known.appliedIndex && soleVoterIndex(known) === null;
}

const JOIN_ADVICE = 'to let this machine join them, stop it and start it with an empty data directory and --join';
/** This machine may have the only copy of the data. */
const CHOICE_ADVICE =
  'decide which of the two has the data to keep, and start the machines of the other with empty data directories and --join; if the one that you keep has no quorum, run "understudyctl recover" on its member first';

/** Explains what the reported cluster is to a machine that does not belong to it, and what to do. */
export function explainOther(
  own: OwnCluster,
  report: ClusterReport,
  role: 'member' | 'standby',
  advice?: string,
): string {
  const mustChoose = role === 'member' && relationTo(own, report) !== 'recovered';
  return `${describeOther(own, report)}; ${advice ?? (mustChoose ? CHOICE_ADVICE : JOIN_ADVICE)}`;
}

export function describeOther(own: OwnCluster, report: ClusterReport): string {
  switch (relationTo(own, report)) {
    case 'recovered':
      return `the members that answer are cluster ${report.clusterId}, which was recovered from cluster ${own.clusterId} without this machine`;
    case 'other-bootstrap':
      return `cluster ${own.clusterId} was bootstrapped or restored twice, and the members that answer have another store than this machine knows`;
    default:
      return `this machine belongs to cluster ${own.clusterId}, but the members that answer are cluster ${report.clusterId}: they were bootstrapped or restored separately, or not from the same snapshot file`;
  }
}

/** The reports that a standby follows: those of its cluster, or of the one that was recovered from it. */
export function reportsToFollow(own: OwnCluster, reports: readonly ClusterReport[]): ClusterReport[] {
  const same = reports.filter((report) => relationTo(own, report) === 'same' && !isBehind(own, report));
  const recovered = reports.filter((report) => relationTo(own, report) === 'recovered');
  return recovered.length === 0 || same.some(({ leaderId }) => leaderId !== '') ? same : recovered;
}

/** Whether the report lacks an initial member's directory, and so may come from another, very recent bootstrap. */
function isBehind({ founders = {} }: OwnCluster, { members }: ClusterReport): boolean {
  return members.some(({ id, directoryId }) => directoryId === '' && id in founders);
}

/** A standby keeps the initial directories that it has learned: the messages of the leader do not name them. */
export function withInitialDirectories(known: ClusterReport | null, latest: ClusterReport): ClusterReport {
  const kept = known?.clusterId === latest.clusterId ? (known.founders ?? {}) : {};
  return { ...latest, founders: mergeInitialDirectories(kept, initialDirectoriesIn(latest)) };
}
