/**
 * The peers of a member, from its replicated state. A member that has just joined builds that state from the beginning
 * of the log, which may not have the present leader yet. So until the state contains the member itself, those that it
 * learned of at its start count as peers too.
 */
import { memberIds } from '@understudy/raft-core';
import type { PeerAddress } from '@understudy/raft-node';
import { hasLeft, type KnownMembership } from '../tables/has-left.js';

/** What a member knows at its start, apart from its log. */
export interface KnownAtStart {
  readonly memberId: number;
  /** The members that it was started with. */
  readonly contacts: readonly { readonly id: number; readonly peerUrls: readonly string[]; readonly voter?: boolean }[];
}

/** A peer without URLs cannot be dialled: it has to connect by itself. */
export function knownPeers({ memberId, contacts }: KnownAtStart, state: KnownMembership): PeerAddress[] {
  const { members, confState } = state;
  const isBehind = members.get(memberId) === undefined;
  const reported = isBehind ? contacts.filter(({ id }) => !hasLeft(id, state)).map(({ id }) => id) : [];
  // The configuration may have a voter that the member table does not have: see `hasLeft`.
  const unlisted = [...new Set([...reported, ...memberIds(confState)])].filter((id) => members.get(id) === undefined);
  const urlsOf = (id: number): readonly string[] => contacts.find((contact) => contact.id === id)?.peerUrls ?? [];
  return [
    ...members.list().map(({ id, peerUrls }) => ({ id, urls: peerUrls })),
    ...unlisted.map((id) => ({ id, urls: urlsOf(id) })),
  ];
}
