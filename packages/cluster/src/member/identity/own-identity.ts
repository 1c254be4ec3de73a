/** The identity of this member, as its own files show it. */

import { promisify } from 'node:util';
import { type ConfState, decodeConfChange, isConfChange, nextConfState } from '@understudy/raft-core';
import type { DirectoryIdentity, WalLevel } from '@understudy/wal-level';
import type { KnownMembers } from '../../directory/known-members.js';
import type { History, OwnIdentity } from '../../identity/identity.js';
import type { InitialDirectories } from '../../identity/initial-directories.js';
import { formatId, parseId } from '../../records/member-id.js';
import type { KnownMembership } from '../../tables/has-left.js';
import type { MemberState } from '../../tables/member-state.js';

export function ownIdentity(
  { clusterId, formerClusterId, memberId, directoryId }: DirectoryIdentity,
  founders: InitialDirectories | undefined,
): OwnIdentity {
  return {
    clusterId: formatId(clusterId),
    formerClusterId: formerClusterId === 0 ? null : formatId(formerClusterId),
    founders: founders ?? {},
    id: formatId(memberId),
    directoryId,
    history: null,
  };
}

export function isOnlyVoter(id: number, { confState }: KnownMembership): boolean {
  return confState.voters.length === 1 && [...confState.voters, ...confState.votersOutgoing].every((one) => one === id);
}

/** The state must have applied every change of voters that this member has committed. */
export function historyOf({ members }: KnownMembership, configIndex: number, origin: History['origin']): History {
  return {
    configIndex,
    origin,
    isMember: (id) => members.get(parseId(id)) !== undefined,
    wasRemoved: (id) => members.wasRemoved(parseId(id)),
  };
}

const READ_BYTES = 1024 * 1024;

/**
 * Whether the member would elect itself once its log is applied: it is a voter at the end of the log, and no other
 * member is one in the state or in any later entry.
 */
export async function votesAlone(log: WalLevel, state: Pick<MemberState, 'applied' | 'confState'>): Promise<boolean> {
  const hasOtherVoter = ({ voters, votersOutgoing }: ConfState): boolean =>
    [...voters, ...votersOutgoing].some((id) => id !== log.identity.memberId);
  let { confState } = state;
  if (hasOtherVoter(confState)) return false;
  const end = log.lastIndex() + 1;
  for (let next = state.applied.index + 1; next < end;) {
    const entries = log.entries(next, end, READ_BYTES);
    if (entries === 'pending') {
      await promisify(log.fetch).call(log, next, end, READ_BYTES);
      continue;
    }
    if (typeof entries === 'string') return false;
    for (const entry of entries.filter(isConfChange)) {
      const outcome = nextConfState(confState, decodeConfChange(entry));
      if (outcome.ok) confState = outcome.confState;
      if (hasOtherVoter(confState)) return false;
    }
    next += entries.length;
  }
  return confState.voters.length === 1;
}

export function isOnlyVoterIn({ self, members }: KnownMembers): boolean {
  return members.every(({ id, voter }) => voter === (id === self));
}

/** The first entries are of term 1; every leader has a higher one. A restored log begins after entry 1. */
export function hasOnlyFirstEntries(log: WalLevel): boolean {
  return log.recovering === null && log.firstIndex() === 1 && log.term(log.lastIndex()) === 1;
}
