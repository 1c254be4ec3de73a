/**
 * The three questions about another machine: which cluster is it in, is it a fork, and is it an older copy? A function
 * named `why…` or `missing…` returns the evidence as a clause about that machine, or null if there is none.
 * `actions.ts` says what follows from each relation. Pure.
 */
import { sameUrls } from '../net/urls.js';
import type { Incarnation } from '../records/member-record.js';
import type { ClusterReport } from '../records/member-view.js';
import {
  type Acknowledged,
  clusterIn,
  type History,
  type Identity,
  type OwnCluster,
  type OwnIdentity,
  type Position,
  positionIn,
  shareAddress,
  voterIdsIn,
} from './identity.js';
import { areDifferentBootstraps, hasOtherDirectory, initialDirectoriesIn } from './initial-directories.js';

/** What the other machine is. */
export type Relation =
  /** Part of the same cluster, with the same history. */
  | 'same'
  /** It runs on an older copy of its data than the one that is known. */
  | 'older'
  /** It runs beside this one, under the same ids. Either may have writes that the other lacks. */
  | 'fork'
  /** A fork that has continued in the place from which this directory was taken. */
  | 'original'
  /** An operator has recovered its cluster from this one. */
  | 'successor'
  /** Part of another cluster. */
  | 'foreign'
  /** The evidence fits both a fork and an older copy. */
  | 'cannot-tell';

export interface Comparison {
  readonly relation: Relation;
  /** The evidence, as a clause about the other machine; empty for `same`. */
  readonly reason: string;
}

const OTHER_BOOTSTRAP = 'it belongs to another bootstrap with the same cluster id';

export function whyOtherCluster(own: OwnCluster, other: OwnCluster): string | null {
  if (own.clusterId !== other.clusterId) return `it belongs to cluster ${other.clusterId}`;
  return areDifferentBootstraps(own.founders ?? {}, other.founders ?? {}) ? OTHER_BOOTSTRAP : null;
}

/** This reveals a second bootstrap even before that one has committed any directory. */
function whyOtherDirectory({ founders = {} }: OwnCluster, other: Pick<Identity, 'id' | 'directoryId'>): string | null {
  return hasOtherDirectory(founders, other.id, other.directoryId) ? OTHER_BOOTSTRAP : null;
}

/** Compares only the clusters. */
export function relationTo(own: OwnCluster, report: ClusterReport): 'same' | 'successor' | 'foreign' {
  if (whyOtherCluster(own, clusterIn(report)) === null) return 'same';
  const formerIds = [report.formerClusterId, report.recoveredClusterIds].flat();
  return report.clusterId !== own.clusterId && formerIds.includes(own.clusterId) ? 'successor' : 'foreign';
}

/** Why a member does not continue the cluster that is known. */
export function whyUnexpected(known: ClusterReport, shown: Identity): string | null {
  const stranger = whyOtherCluster(known, shown) ?? whyOtherDirectory(known, shown);
  return stranger ?? (shown.position && missingHistory(positionIn(known), shown.position));
}

/** Compares this member with another process. `authorId` is that one's member id, if it has sent one. */
export function compareMembers(own: OwnIdentity, report: ClusterReport, authorId: string | undefined): Comparison {
  const otherCluster = whyOtherCluster(own, clusterIn(report));
  if (otherCluster !== null) return { relation: relationTo(own, report), reason: otherCluster };
  const author = report.members.find(({ id }) => id === authorId);
  if (author?.directoryId && whyOtherDirectory(own, author)) return { relation: 'foreign', reason: OTHER_BOOTSTRAP };

  const reason = whyForked(own, report, authorId);
  if (reason === null) return { relation: 'same', reason: '' };
  if (!shareDirectory(own, report)) return { relation: 'foreign', reason: OTHER_BOOTSTRAP };
  const { history } = own;
  if (history === null) return { relation: 'fork', reason };
  // Either old disks of those voters were started, or this is a copy that was cut off and has removed them.
  if (voterIdsIn(report).some(history.wasRemoved))
    return { relation: report.leaderId ? 'cannot-tell' : 'older', reason: 'it has voters that were removed here' };
  return { relation: continuesFrom(history.origin, own, report) ? 'original' : 'fork', reason };
}

function whyForked(own: OwnIdentity, report: ClusterReport, authorId: string | undefined): string | null {
  const { history } = own;
  if (authorId === own.id) return 'it runs as the same member';
  if (history === null) return null;
  // A member that lags behind may still list voters that have been demoted or removed since.
  const wasVoter = (id: string): boolean =>
    report.appliedIndex <= history.configIndex && (history.isMember(id) || history.wasRemoved(id));
  const areKnown = voterIdsIn(report).every((id) => id === own.id || wasVoter(id));
  return areKnown ? null : 'it has voters that were never added here';
}

/** Ids may follow from the configuration, so equal ids alone do not show a common past. */
function shareDirectory(own: OwnIdentity, report: ClusterReport): boolean {
  const record = report.members.find(({ id }) => id === own.id);
  if (record !== undefined) return record.directoryId === own.directoryId;
  return Object.keys(initialDirectoriesIn(report)).some((id) => own.founders[id] !== undefined);
}

function continuesFrom(origin: History['origin'], own: OwnIdentity, { members, appliedIndex }: ClusterReport): boolean {
  const record = members.find(({ id }) => id === own.id);
  return appliedIndex >= origin.lastIndex && (record === undefined || shareAddress(record.peerUrls, origin.peerUrls));
}

/** The boot count is durable before the first handshake, so no two incarnations of one directory have the same. */
export function missingBoots(seen: Incarnation, shown: Incarnation): string | null {
  if (shown.bootCount > seen.bootCount) return null;
  // A stored record of 0.1.0 may have the id 0.
  const isSameIncarnation = shown.lifeId === seen.lifeId || shown.lifeId === 0 || seen.lifeId === 0;
  if (shown.bootCount === seen.bootCount && isSameIncarnation) return null;
  return `its data directory was opened ${shown.bootCount} times, but another run of it was the ${ordinal(seen.bootCount)}`;
}

/**
 * A member has the term and the entries on disk before it acknowledges them. Only a leader of a later term can have
 * truncated them since, and never the committed ones. `opened` is the end of its log at its start.
 */
export function missingEntries(
  { commit, match, term }: Acknowledged,
  opened: { readonly term: number; readonly index: number },
): string | null {
  if (opened.term < term) return `it acknowledged entries in term ${term}, but its log opened in term ${opened.term}`;
  const required = opened.term === term ? match : Math.min(match, commit);
  if (opened.index >= required) return null;
  return `it acknowledged entries up to index ${required}, but its log opened with ${opened.index} as the last one`;
}

/** A follower may lag behind, but an only voter, or a copy of all voters, would elect a leader with what it has. */
export function missingHistory(known: Position, other: Position): string | null {
  const { voterIds, appliedIndex } = other;
  if (voterIds.length === 0 || appliedIndex >= known.appliedIndex) return null;
  if (voterIds.length === 1 && known.voterIds.length !== 1) return 'its data is from a time when it was the only voter';
  if (other.members === null) return null;
  const urlsIn = ({ members }: Position, voterId: string) =>
    members?.find(({ id }) => id === voterId)?.clientUrls ?? [];
  // At its known address, a voter that is behind replays its log, or was restored there on purpose.
  const isInPlace = voterIds.some((id) => sameUrls(urlsIn(known, id), urlsIn(other, id)));
  return isInPlace ? null : 'it has a new address, and lacks entries that were seen';
}

function ordinal(count: number): string {
  const suffix = count % 100 > 10 && count % 100 < 14 ? 'th' : (['th', 'st', 'nd', 'rd'][count % 10] ?? 'th');
  return `${count}${suffix}`;
}
