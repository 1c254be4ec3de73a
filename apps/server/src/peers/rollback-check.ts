/**
 * Detects a rolled-back data directory: an older copy of the whole directory was put back, which no check of the
 * directory itself can notice. The evidence is what other members know of it, and only what was durable at the member
 * before anybody could see it. Pure.
 *
 * - The boot count of a directory is written to disk before the member sends a handshake. So a directory is an old copy
 *   if its count is lower than one seen before, or is the count of another incarnation.
 * - A member has the leader's term and the entries on disk before it acknowledges them. So when its log is opened
 *   again, the term is not lower. If the term is the same, all acknowledged entries are still there: only a leader of a
 *   later term can have truncated them. Committed entries are never truncated.
 */
import { type ClusterReport, formatId, type Incarnation } from '@understudy/state-machine';
import type { LifeClaim } from '@understudy/transport-ws';
import type { DirectoryIdentity } from '@understudy/wal-level';

/** What a leader knows to be durable at a member, from incarnations before the one that is checked. */
export interface Acknowledged {
  /** The leader's term. */
  readonly term: number;
  readonly match: number;
  readonly commit: number;
}

export interface PeerEvidence {
  /** The newest incarnation that was seen; null if there is none. */
  readonly incarnation: Incarnation | null;
  /** Null if nothing was acknowledged. */
  readonly acknowledged: Acknowledged | null;
}

type Claim = LifeClaim & Pick<Incarnation, 'bootCount'>;

/** Describes what is missing; null if nothing is. */
export function findRollback(claim: Claim, { incarnation, acknowledged }: PeerEvidence): string | null {
  // The member is known to be rolled back: it does not vote, and counts for nothing until it has refetched.
  if (claim.voteLost) return null;
  if (incarnation !== null && isOlder(claim, incarnation)) return missingBoots(claim, incarnation);
  if (acknowledged === null || claim.lifeId === 0) return null;
  const { commit, match, term } = acknowledged;
  if (claim.openedTerm < term) {
    return `it acknowledged entries in term ${term}, but its log opened in term ${claim.openedTerm}`;
  }
  // The member knows which entries it lost, and refetches them.
  if (claim.recovering) return null;
  const required = claim.openedTerm === term ? match : Math.min(match, commit);
  if (claim.openedIndex >= required) return null;
  return `it acknowledged entries up to index ${required}, but its log opened with ${claim.openedIndex} as the last one`;
}

/** The same for a member that is about to start, from the reports of others: none has its present incarnation yet. */
export function findRollbackInReports(
  identity: Pick<DirectoryIdentity, 'memberId' | 'clusterId' | 'directoryId' | 'bootCount'>,
  reports: readonly ClusterReport[],
): string | null {
  for (const { clusterId, members } of reports) {
    if (clusterId !== formatId(identity.clusterId)) continue;
    const own = members.find(({ id }) => id === formatId(identity.memberId));
    if (own === undefined || own.directoryId !== identity.directoryId) continue;
    const { life: published = null } = own;
    if (published !== null && published.bootCount >= identity.bootCount) return missingBoots(identity, published);
  }
  return null;
}

function isOlder(claim: Claim, seen: Incarnation): boolean {
  if (claim.bootCount !== seen.bootCount) return claim.bootCount < seen.bootCount;
  return claim.lifeId !== seen.lifeId && claim.lifeId !== 0 && seen.lifeId !== 0;
}

function missingBoots(own: Pick<Incarnation, 'bootCount'>, seen: Incarnation): string {
  return `its data directory was opened ${own.bootCount} times, but another run of it was the ${ordinal(seen.bootCount)}`;
}

function ordinal(count: number): string {
  const suffix = count % 100 > 10 && count % 100 < 14 ? 'th' : (['th', 'st', 'nd', 'rd'][count % 10] ?? 'th');
  return `${count}${suffix}`;
}
