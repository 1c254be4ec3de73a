/**
 * A new cluster begins at the version of the last release, since one of its initial members may run that. Its typed state
 * waits for version 6, so that the first command is a transaction, and the first read sees the leader's `initial`.
 */

import type { ConfState } from '@understudy/raft-core';
import { versionsOf } from '../records/cluster-version.js';
import type { MemberRecord } from '../records/member-record.js';
import { type CheckpointTables, TRANSACTIONS_SINCE } from './checkpoint.js';

/** Null unless the calls of a typed state must wait. A cluster that is held at an earlier version does not wait. */
export function whyNewClusterWaits(tables: CheckpointTables, { voters }: ConfState): string | null {
  const { origin, ladder, paths } = tables;
  if (origin === null) return null;
  if (ladder.version >= TRANSACTIONS_SINCE)
    return origin === 'initial' && paths === null ? "a new cluster waits for its leader's initial state" : null;
  const members = tables.members.list();
  const mayHoldVersion = (member: MemberRecord): boolean => {
    const versions = versionsOf(member);
    // An operator's learner may start much later.
    if (versions === null) return member.origin === 'operator' && !voters.includes(member.id);
    return versions.max < TRANSACTIONS_SINCE || versions.sinceMs !== 0;
  };
  if (members.some(mayHoldVersion)) return null;
  const absent = members.flatMap(({ protocol, peerUrls }) => (protocol === null ? peerUrls : []));
  return absent.length === 0
    ? 'the version of a new cluster is being raised'
    : `a new cluster gets its version when all initial members run: ${absent.join(', ')} has not joined yet`;
}
