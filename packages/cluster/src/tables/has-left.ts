/**
 * Whether a member has left its cluster. A voter that a joint configuration removes is a member until the cluster
 * leaves that configuration, which may need its vote. So the configuration decides, even if the table contains the
 * voter as removed: a stored state of 0.1.0 has that from the start of the joint configuration.
 */
import { type ConfState, isMember } from '@understudy/raft-core';
import type { MemberTable } from './member-table.js';

export interface KnownMembership {
  readonly members: Pick<MemberTable, 'get' | 'list' | 'wasRemoved'>;
  readonly confState: ConfState;
}

export function hasLeft(id: number, { members, confState }: KnownMembership): boolean {
  return members.wasRemoved(id) && !isMember(confState, id);
}
