/** Which of the reports that a standby receives it may follow. Pure. */
import type { ClusterReport } from '../records/member-view.js';
import { ACTIONS } from './actions.js';
import { compare, type Relation } from './compare.js';
import { clusterIn, identityIn, shareAddress } from './identity.js';
import { initialDirectoriesIn, mergeInitialDirectories } from './initial-directories.js';

export type OwnCluster = Pick<ClusterReport, 'clusterId' | 'founders'>;

/** Compares only the clusters, so the result is `same`, `successor` or `foreign`. */
export function relationTo({ clusterId, founders }: OwnCluster, report: ClusterReport): Relation {
  return compare({ clusterId, initialDirectories: founders }, clusterIn(report)).relation;
}

/** The own cluster comes before its successor for as long as it has a leader. */
export function reportsToFollow(own: OwnCluster, reports: readonly ClusterReport[]): ClusterReport[] {
  const allowed = reports.filter((report) => ACTIONS[relationTo(own, report)].standby === 'connect');
  const same = allowed.filter((report) => report.clusterId === own.clusterId && !isBehind(own, report));
  const recovered = allowed.filter((report) => report.clusterId !== own.clusterId);
  return recovered.length === 0 || same.some(({ leaderId }) => leaderId !== '') ? same : recovered;
}

/**
 * A cluster that was recovered from a member that had left is likely a copy for a test, which a stale configuration
 * still names.
 */
export function sharesMember(known: ClusterReport, { members }: ClusterReport): boolean {
  // A standby that has moved knows no members.
  if (known.members.length === 0) return true;
  return known.members.some((one) =>
    members.some(({ id, peerUrls }) => id === one.id || shareAddress(peerUrls, one.peerUrls)),
  );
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

/** Remembers the voters that `compare` has found to be older copies, since their index catches up in time. */
export class OlderCopies {
  readonly #incarnations = new Set<number | undefined>();
  /** Until a copy has published its address, its report passes, and replaces the known one with a lower index. */
  #highestIndex = 0;
  #clusterId = '';

  /** A leader has accepted this standby, so its index is the one that counts. */
  registered(): void {
    this.#highestIndex = 0;
  }

  includes(known: ClusterReport, report: ClusterReport): boolean {
    if (known.clusterId !== this.#clusterId) this.#highestIndex = 0;
    this.#clusterId = known.clusterId;
    this.#highestIndex = Math.max(this.#highestIndex, known.appliedIndex);
    const own = { ...identityIn(known), appliedIndex: this.#highestIndex };
    const isOlder = compare(own, identityIn(report)).relation === 'older';
    const voter = report.members.find(({ isLearner }) => !isLearner);
    // A lagging learner reports the incarnation of the real voter, but with the address that is known.
    const isKnown = known.members.some(({ clientUrls }) => clientUrls.join() === voter?.clientUrls.join());
    if (isKnown || !voter?.life) return isOlder;
    if (isOlder) this.#incarnations.add(voter.life.lifeId);
    return this.#incarnations.has(voter.life.lifeId);
  }
}
