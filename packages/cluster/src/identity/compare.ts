/**
 * Is that machine who it claims to be? It is compared in three steps: its cluster, its history, and its data directory.
 * A fact that either side lacks is not compared. `actions.ts` says what follows from each result. Pure.
 */
import { sameUrls } from '../net/urls.js';
import { type History, type Identity, shareAddress } from './identity.js';
import { areDifferentBootstraps, hasOtherDirectory } from './initial-directories.js';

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
  /** A successor in the place of another member, so it is no copy for a test. */
  | 'replacement'
  /** Part of another cluster. */
  | 'foreign'
  /** The evidence fits both a fork and an older copy. */
  | 'cannot-tell';

export interface Comparison {
  readonly relation: Relation;
  /** The evidence, as a clause about the other machine; empty for `same`. */
  readonly reason: string;
}

const SAME: Comparison = { relation: 'same', reason: '' };
const OTHER_BOOTSTRAP: Comparison = {
  relation: 'foreign',
  reason: 'it belongs to another bootstrap with the same cluster id',
};

export function compare(own: Identity, other: Identity): Comparison {
  return compareClusters(own, other) ?? findFork(own, other) ?? findOlderCopy(own, other) ?? SAME;
}

function compareClusters(own: Identity, other: Identity): Comparison | null {
  const { clusterId, initialDirectories = {} } = own;
  if (clusterId !== undefined && other.clusterId !== undefined && clusterId !== other.clusterId) {
    const reason = `it belongs to cluster ${other.clusterId}`;
    if (!other.formerClusterIds?.includes(clusterId)) return { relation: 'foreign', reason };
    const isInPlace = other.members?.some(({ peerUrls }) => shareAddress(peerUrls, own.lastPeerUrls ?? []));
    return { relation: isInPlace ? 'replacement' : 'successor', reason };
  }
  if (areDifferentBootstraps(initialDirectories, other.initialDirectories ?? {})) return OTHER_BOOTSTRAP;
  // This reveals a second bootstrap even before that one has committed any directory.
  const { id, directoryId } = other;
  return id && directoryId !== undefined && hasOtherDirectory(initialDirectories, id, directoryId)
    ? OTHER_BOOTSTRAP
    : null;
}

function findFork(own: Identity, other: Identity): Comparison | null {
  const reason = whyForked(own, other);
  if (reason === null) return null;
  if (!shareDirectory(own, other)) return OTHER_BOOTSTRAP;
  const { history } = own;
  if (history === undefined) return { relation: 'fork', reason };
  // Either old disks of those voters were started, or this is a copy that was cut off and has removed them.
  if (other.voterIds?.some(history.wasRemoved))
    return { relation: other.leaderId ? 'cannot-tell' : 'older', reason: 'it has voters that were removed here' };
  return { relation: continuesFrom(history.origin, own, other) ? 'original' : 'fork', reason };
}

function whyForked(own: Identity, other: Identity): string | null {
  const { history } = own;
  const { voterIds = [], appliedIndex = 0 } = other;
  if (own.id && own.id === other.id && own.process !== undefined && (other.process ?? own.process) !== own.process)
    return 'it runs as the same member';
  const leads = ({ id, leaderId }: Identity): boolean => Boolean(id) && id === leaderId;
  if (leads(own) && leads(other) && !own.voterIds?.some((id) => voterIds.includes(id))) return 'it leads other voters';
  if (history === undefined) return null;
  // A member that lags behind may still list voters that have been demoted or removed since.
  const wasVoter = (id: string): boolean =>
    appliedIndex <= history.configIndex && (history.isMember(id) || history.wasRemoved(id));
  return voterIds.every((id) => id === own.id || wasVoter(id)) ? null : 'it has voters that were never added here';
}

/** Ids may follow from the configuration, so equal ids alone do not show a common past. */
function shareDirectory(own: Identity, { members, initialDirectories = {} }: Identity): boolean {
  if (members === undefined) return true;
  const record = members.find(({ id }) => id === own.id);
  if (record !== undefined) return record.directoryId === own.directoryId;
  return Object.keys(initialDirectories).some((id) => own.initialDirectories?.[id] !== undefined);
}

function continuesFrom(origin: History['origin'], own: Identity, { members, appliedIndex = 0 }: Identity): boolean {
  const record = members?.find(({ id }) => id === own.id);
  return appliedIndex >= origin.lastIndex && (record === undefined || shareAddress(record.peerUrls, origin.peerUrls));
}

function findOlderCopy(known: Identity, other: Identity): Comparison | null {
  const reason = missingBoots(known, other) ?? missingEntries(known, other) ?? missingHistory(known, other);
  return reason === null ? null : { relation: 'older', reason };
}

/** The boot count is durable before the first handshake, so no two incarnations of one directory have the same. */
function missingBoots({ incarnation: seen }: Identity, { incarnation: shown }: Identity): string | null {
  if (seen === undefined || shown === undefined || shown.bootCount > seen.bootCount) return null;
  // Earlier releases have the id 0.
  const isSameIncarnation = shown.lifeId === seen.lifeId || shown.lifeId === 0 || seen.lifeId === 0;
  if (shown.bootCount === seen.bootCount && isSameIncarnation) return null;
  return `its data directory was opened ${shown.bootCount} times, but another run of it was the ${ordinal(seen.bootCount)}`;
}

/**
 * A member has the term and the entries on disk before it acknowledges them. Only a leader of a later term can have
 * truncated them since, and never the committed ones.
 */
function missingEntries({ acknowledged }: Identity, { opened }: Identity): string | null {
  if (acknowledged === undefined || opened === undefined) return null;
  const { commit, match, term } = acknowledged;
  if (opened.term < term) return `it acknowledged entries in term ${term}, but its log opened in term ${opened.term}`;
  const required = opened.term === term ? match : Math.min(match, commit);
  if (opened.index >= required) return null;
  return `it acknowledged entries up to index ${required}, but its log opened with ${opened.index} as the last one`;
}

/** A follower may lag behind, but an only voter, or a copy of all voters, would elect a leader with what it has. */
function missingHistory(known: Identity, other: Identity): string | null {
  const { voterIds = [], appliedIndex = Number.POSITIVE_INFINITY } = other;
  if (voterIds.length === 0 || appliedIndex >= (known.appliedIndex ?? 0)) return null;
  if (voterIds.length === 1 && known.voterIds?.length !== 1)
    return 'its data is from a time when it was the only voter';
  if (other.members === undefined) return null;
  const urlsIn = ({ members }: Identity, voterId: string) =>
    members?.find(({ id }) => id === voterId)?.clientUrls ?? [];
  // At its known address, a voter that is behind replays its log, or was restored there on purpose.
  const isInPlace = voterIds.some((id) => sameUrls(urlsIn(known, id), urlsIn(other, id)));
  return isInPlace ? null : 'it has a new address, and lacks entries that were seen';
}

function ordinal(count: number): string {
  const suffix = count % 100 > 10 && count % 100 < 14 ? 'th' : (['th', 'st', 'nd', 'rd'][count % 10] ?? 'th');
  return `${count}${suffix}`;
}
