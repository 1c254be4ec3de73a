/**
 * Finds a member whose keys differ from the leader's, by etcd's rules: a member may be behind its leader, in revisions
 * and in compactions, but never ahead; and if both have compacted to the same revision, their hashes must be equal.
 * Pure.
 */

export interface MemberHash {
  readonly member: number;
  /** uint32 */
  readonly hash: number;
  /** The last revision in the hash. */
  readonly hashRevision: number;
  readonly compactRevision: number;
  /** The member's revision when it answered. */
  readonly revision: number;
}

export interface Mismatch {
  readonly member: number;
  /** What differs, and by how much. */
  readonly why: string;
}

/** `before` and `after` are the leader's hashes before the peers were asked and after they had answered. */
export function findMismatch(before: MemberHash, after: MemberHash, peers: readonly MemberHash[]): Mismatch | null {
  const sameSpan = before.hashRevision === after.hashRevision && before.compactRevision === after.compactRevision;
  if (sameSpan && before.hash !== after.hash) {
    return { member: after.member, why: `two hashes of revision ${after.hashRevision}: ${both(before, after)}` };
  }
  for (const peer of peers) {
    const why = differenceOf(before, after, peer);
    if (why !== null) return { member: peer.member, why };
  }
  return null;
}

/** Null if no difference is proven. */
export function differenceOf(before: MemberHash, after: MemberHash, peer: MemberHash): string | null {
  if (peer.revision > after.revision) return `revision ${peer.revision}, ahead of the leader's ${after.revision}`;
  if (peer.compactRevision > after.compactRevision) {
    return `compacted at ${peer.compactRevision}, ahead of the leader's ${after.compactRevision}`;
  }
  return unequalHash(before, peer);
}

/** Null also if the hashes cannot be compared, because they are of other revisions or compactions. */
export function unequalHash(own: MemberHash, peer: MemberHash): string | null {
  if (peer.compactRevision !== own.compactRevision || peer.hashRevision !== own.hashRevision) return null;
  return peer.hash === own.hash ? null : `hash of revision ${own.hashRevision}: ${both(own, peer)}`;
}

function both(own: MemberHash, other: MemberHash): string {
  return `${own.hash.toString(16)} and ${other.hash.toString(16)}`;
}
