/**
 * The incarnations (runs) of the other members that this one knows of: from their handshakes, kept in memory; from what
 * they published in the replicated state; and on the leader, from what they acknowledged. A handshake must be recorded
 * only once its stream is open: a copy that is refused must not count against the original.
 */

import type { RaftNode } from '@understudy/raft-node';
import type { LifeClaim, PeerHello } from '@understudy/transport-ws';
import { missingBoots, missingEntries } from '../identity/compare.js';
import type { Acknowledged } from '../identity/identity.js';
import { formatId } from '../records/member-id.js';
import { type Incarnation, newerIncarnation } from '../records/member-record.js';
import type { Logger } from '../runtime/logger.js';

export interface IncarnationHistoryDeps {
  /** The member's incarnation in the replicated state; null if there is none. */
  readonly published: (id: number) => Incarnation | null;
  /** What the member acknowledged to this one in the current term; null if this one does not lead. */
  readonly acknowledged: (id: number) => Acknowledged | null;
  readonly logger: Pick<Logger, 'warn'>;
}

interface PeerHistory {
  readonly directoryId: string;
  readonly highest: Incarnation;
  /** The incarnation that opened the last stream; no other can have acknowledged anything since. */
  readonly lastIncarnationId: number;
  /** What the peer had acknowledged when its stream ended: this member may have lost its leadership since. */
  readonly acknowledged: Acknowledged | null;
}

export class IncarnationHistory {
  readonly #deps: IncarnationHistoryDeps;
  readonly #histories = new Map<number, PeerHistory>();

  constructor(deps: IncarnationHistoryDeps) {
    this.#deps = deps;
  }

  /** False if the peer's data directory is older than what this member knows of it. */
  admits(hello: PeerHello): boolean {
    const forgotten = this.judge(hello);
    if (forgotten === null) return true;
    const member = formatId(hello.memberId);
    this.#deps.logger.warn(
      { member, forgotten },
      'refused a member: its data directory is older than what is known of it',
    );
    return false;
  }

  /** Describes what the peer's data directory lacks; null if nothing. */
  judge({ memberId, directoryId, bootCount, life }: PeerHello): string | null {
    const history = this.#historyOf(memberId, directoryId);
    // What an incarnation acknowledged itself is no evidence against it: that was after it had opened its log.
    const isAnother = history !== null && history.lastIncarnationId !== 0 && history.lastIncarnationId !== life.lifeId;
    const claim = { ...life, bootCount };
    const highest = newerIncarnation(history?.highest ?? null, this.#deps.published(memberId));
    const now = isAnother ? this.#deps.acknowledged(memberId) : null;
    const before = isAnother ? history.acknowledged : null;
    return (
      findRollback(claim, { incarnation: highest, acknowledged: now }) ??
      findRollback(claim, { incarnation: highest, acknowledged: before })
    );
  }

  /** To be called when a stream with the peer is open. */
  greeted({ memberId, directoryId, bootCount, life }: PeerHello): void {
    const history = this.#historyOf(memberId, directoryId);
    const highest = newerIncarnation(history?.highest ?? null, { bootCount, lifeId: life.lifeId }) as Incarnation;
    // An incarnation that was admitted has what earlier ones acknowledged, or knows that it has not.
    const acknowledged = history?.lastIncarnationId === life.lifeId ? history.acknowledged : null;
    this.#histories.set(memberId, { directoryId, highest, lastIncarnationId: life.lifeId, acknowledged });
  }

  /** To be called when a stream with the peer has ended. */
  parted({ memberId, life }: PeerHello): void {
    const history = this.#histories.get(memberId);
    const acknowledged = this.#deps.acknowledged(memberId);
    if (history === undefined || history.lastIncarnationId !== life.lifeId || acknowledged === null) return;
    this.#histories.set(memberId, { ...history, acknowledged });
  }

  /** Null if nothing is known of the member with this directory. */
  #historyOf(memberId: number, directoryId: string): PeerHistory | null {
    const history = this.#histories.get(memberId);
    return history?.directoryId === directoryId ? history : null;
  }
}

/** Describes what the directory behind a handshake lacks; null if nothing. */
export function findRollback(
  claim: LifeClaim & Incarnation,
  { incarnation, acknowledged }: { incarnation: Incarnation | null; acknowledged: Acknowledged | null },
): string | null {
  // The member is known to be rolled back: it does not vote, and counts for nothing until it has refetched.
  if (claim.voteLost) return null;
  const boots = incarnation && missingBoots(incarnation, claim);
  // A caller with the id 0 does not describe its log. It runs 0.1.0, and is refused for that, not as an older copy.
  if (boots !== null || acknowledged === null || claim.lifeId === 0) return boots;
  // A member that is recovering knows which entries it has lost.
  const index = claim.recovering ? Number.POSITIVE_INFINITY : claim.openedIndex;
  return missingEntries(acknowledged, { term: claim.openedTerm, index });
}

/** What the member acknowledged to `node` in the current term; null if nothing, or if `node` does not lead. */
export function acknowledgedTo(
  node: Pick<RaftNode, 'isLeader' | 'status'> | null,
  member: number,
): Acknowledged | null {
  if (node === null || !node.isLeader) return null;
  const { commit, peers, term } = node.status();
  const match = peers.find(({ id }) => id === member)?.match ?? 0;
  return match === 0 ? null : { term, match, commit };
}
