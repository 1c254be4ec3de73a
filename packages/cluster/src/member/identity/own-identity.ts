/** The identity of this member, as its own files show it. */

import type { DirectoryIdentity } from '@understudy/wal-level';
import type { History, Identity } from '../../identity/identity.js';
import type { InitialDirectories } from '../../identity/initial-directories.js';
import { formatId } from '../../records/member-id.js';
import type { KnownMembership } from '../../tables/has-left.js';

export interface OwnIdentity extends Identity {
  readonly clusterId: string;
  readonly id: string;
}

export function ownIdentity(
  { clusterId, formerClusterId, memberId, directoryId }: DirectoryIdentity,
  initialDirectories: InitialDirectories | undefined,
): OwnIdentity {
  return {
    clusterId: formatId(clusterId),
    formerClusterIds: formerClusterId === 0 ? [] : [formatId(formerClusterId)],
    initialDirectories,
    id: formatId(memberId),
    directoryId,
    // A survey leaves out the answers of this process, so any value differs from theirs.
    process: 'this',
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
    isMember: (id) => members.get(Number.parseInt(id, 16)) !== undefined,
    wasRemoved: (id) => members.wasRemoved(Number.parseInt(id, 16)),
  };
}
