/** Why a cluster rejects a member, according to the member's own state or to a peer. */

import { EventEmitter } from 'node:events';
import type { Refusal } from '@understudy/transport-ws';
import { missingBoots } from '../identity/compare.js';
import type { Incarnation } from '../records/member-record.js';
import { hasLeft, type KnownMembership } from '../tables/has-left.js';

export type MemberRejection =
  /**
   * Its own state says that it was removed. The members that stay may have failed before they learned of that, and then
   * need its vote to elect a leader. So it leaves only when another member answers `removed`.
   */
  | 'leaving'
  /** Another member, which stays, has answered so. */
  | 'removed'
  /** The cluster has its id with another data directory. */
  | 'other-directory'
  /** Another running process uses a copy of its data directory, or the original of which its own is a copy. */
  | 'directory-in-use'
  /** Its data directory is an older copy of itself. */
  | 'rolled-back'
  /** Another member runs 0.1.0, and this one cannot go on without it: see `FirstReleaseGuard`. */
  | 'first-release';

/**
 * Derives the rejection from another member's refusal of a stream, which may be ahead of the log here. Null if it may
 * be temporary.
 */
export function rejectionByPeer({ by, reason }: Refusal): MemberRejection | null {
  if (by !== 'peer') return null;
  if (reason === 'wiped') return 'other-directory';
  return reason === 'removed' || reason === 'directory-in-use' || reason === 'rolled-back' ? reason : null;
}

/** Derives the rejection from the member's own state; null if that gives no reason. */
export function rejectionByState(id: number, own: Incarnation, state: KnownMembership): MemberRejection | null {
  if (hasLeft(id, state)) return 'leaving';
  const published = state.members.get(id)?.life;
  return published && missingBoots(published, own) !== null ? 'rolled-back' : null;
}

/**
 * The rejections that a member has received. Its parts report them from their start, which is before its mode listens.
 */
export class Rejections extends EventEmitter<{ rejection: [MemberRejection] }> {
  readonly heard = new Set<MemberRejection>();

  readonly report = (why: MemberRejection): void => {
    this.heard.add(why);
    this.emit('rejection', why);
  };
}
