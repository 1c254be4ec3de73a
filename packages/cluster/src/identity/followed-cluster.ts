/** Which of the reports that a standby receives it may follow. Pure. */
import type { ClusterReport } from '../records/member-view.js';
import { actionFor } from './actions.js';
import { missingHistory, relationTo } from './compare.js';
import { clusterIn, type OwnCluster, positionIn, shareAddress } from './identity.js';
import { initialDirectoriesIn, mergeInitialDirectories } from './initial-directories.js';

/** `relationOf` is for a standby that knows more of its cluster than `own`. Successors take precedence. */
export function reportsToFollow(
  own: OwnCluster,
  reports: readonly ClusterReport[],
  relationOf = (report: ClusterReport): 'same' | 'older' | 'successor' | 'foreign' => relationTo(own, report),
): ClusterReport[] {
  const found = reports.map((report) => ({
    report,
    relation: relationOf(report),
    incomplete: isIncomplete(own, report),
  }));
  const leaderless = !found.some((one) => one.relation === 'same' && !one.incomplete && one.report.leaderId !== '');
  const allowed = found.filter((one) => actionFor(one.relation, 'standby', { ...one, leaderless }) === 'connect');
  const successors = allowed.filter(({ relation }) => relation === 'successor');
  return (successors.length > 0 ? successors : allowed).map(({ report }) => report);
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

function isIncomplete({ founders = {} }: OwnCluster, { members }: ClusterReport): boolean {
  return members.some(({ id, directoryId }) => directoryId === '' && id in founders);
}

/** A standby keeps the initial directories that it has learned: the messages of the leader do not name them. */
export function withInitialDirectories(known: ClusterReport | null, latest: ClusterReport): ClusterReport {
  const kept = known?.clusterId === latest.clusterId ? (known.founders ?? {}) : {};
  return { ...latest, founders: mergeInitialDirectories(kept, initialDirectoriesIn(latest)) };
}

/** Remembers the voters that were found to be older copies, since their index catches up in time. */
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
    const seen = { ...positionIn(known), appliedIndex: this.#highestIndex };
    const isOlder =
      relationTo(clusterIn(known), report) === 'same' && missingHistory(seen, positionIn(report)) !== null;
    const voter = report.members.find(({ isLearner }) => !isLearner);
    // A lagging learner reports the incarnation of the real voter, but with the address that is known.
    const isKnown = known.members.some(({ clientUrls }) => clientUrls.join() === voter?.clientUrls.join());
    if (isKnown || !voter?.life) return isOlder;
    if (isOlder) this.#incarnations.add(voter.life.lifeId);
    return this.#incarnations.has(voter.life.lifeId);
  }
}
