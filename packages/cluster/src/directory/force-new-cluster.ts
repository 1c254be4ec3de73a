/**
 * Makes one surviving member a cluster of one, if a quorum is lost for ever. The cluster gets a new id, so that members
 * of the old one cannot connect to it. All entries of the log are kept and committed, including those that were never
 * acknowledged. The removals of the other members are appended as ordinary entries, which the next start applies.
 */

import assert from 'node:assert';
import { randomInt } from 'node:crypto';
import { promisify } from 'node:util';
import {
  type ConfChange,
  ConfChangeTransition,
  ConfChangeType,
  type ConfState,
  decodeConfChange,
  type Entry,
  EntryType,
  encodeConfChange,
  isConfChange,
  isJoint,
  LEAVE_JOINT,
  memberIds,
  nextConfState,
  type SnapshotMeta,
} from '@understudy/raft-core';
import type { WalLevel } from '@understudy/wal-level';
import { encodeConfChangeContext } from '../records/conf-change-context.js';
import { newMemberRecord } from '../records/member-record.js';
import { batchesAfter } from './log-batches.js';

/** `randomInt` takes ranges below 2^48. */
const ID_LIMIT = 2 ** 48 - 1;

export interface ForcedCluster {
  readonly memberId: number;
  readonly clusterId: number;
  readonly formerClusterId: number;
  /** The last entry before the appended configuration changes. */
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The last index known to be committed. Entries after it are kept, but may never have been acknowledged. */
  readonly knownCommitted: number;
  /** Members of the old cluster that are removed. */
  readonly removed: readonly number[];
}

export function newClusterId(): number {
  return randomInt(1, ID_LIMIT);
}

/** `log` must be open with a new cluster id and not in use. Resolves when all changes are durable. */
export async function forceNewCluster(
  log: WalLevel,
  durable: SnapshotMeta,
  termAfter = (lastTerm: number): number => lastTerm + 1,
): Promise<ForcedCluster> {
  const { memberId, clusterId, formerClusterId } = log.identity;
  assert(formerClusterId !== 0, `the log still belongs to cluster ${clusterId}, whose members could connect`);
  if (durable.index > log.lastIndex()) {
    // The log has lost entries that the state contains. They are committed, so the log continues after them.
    const { term, vote } = log.hardState;
    const hardState = {
      term: Math.max(term, durable.term),
      vote: term < durable.term ? 0 : vote,
      commit: durable.index,
    };
    await promisify(log.append).call(log, { hardState, entries: [], snapshot: durable, mustSync: true });
  }
  const lastIndex = log.lastIndex();
  const knownCommitted = Math.max(log.hardState.commit, durable.index);
  const confState = await confStateAtEnd(log, durable.confState, durable.index);
  const term = termAfter(log.hardState.term);
  const changes = changesToSingleVoter(confState, memberId);
  const entries = changes.map((change, position): Entry => {
    const leaves = change === LEAVE_JOINT;
    const type = leaves ? EntryType.ConfChangeV2 : EntryType.ConfChange;
    return { term, index: lastIndex + 1 + position, type, data: encodeConfChange(change, leaves ? 'v2' : 'v1') };
  });
  const commit = lastIndex + entries.length;
  await promisify(log.append).call(log, {
    hardState: { term, vote: memberId, commit },
    entries,
    snapshot: null,
    mustSync: true,
  });
  const { voters } = await confStateAtEnd(log, confState, lastIndex);
  assert(voters.join() === `${memberId}`, `member ${memberId} must be the only voter; the voters are ${voters}`);
  const lastTerm = Number(log.term(lastIndex));
  const removed = memberIds(confState).filter((id) => id !== memberId);
  return { memberId, clusterId, formerClusterId, lastIndex, lastTerm, knownCommitted, removed };
}

/** Whether the owner of the log is no member once all entries are applied and a joint configuration is left. */
export async function isRemovedAtEnd(log: WalLevel, durable: SnapshotMeta): Promise<boolean> {
  const { voters, learners, learnersNext } = await confStateAtEnd(log, durable.confState, durable.index);
  return voters.length > 0 && ![...voters, ...learners, ...learnersNext].includes(log.identity.memberId);
}

/** Leaves a joint configuration, makes this member a voter, and then removes all others, one by one. */
function changesToSingleVoter(confState: ConfState, self: number): ConfChange[] {
  // The record of a removed member is gone. It publishes its peer URLs when it starts.
  const added = memberIds(confState).includes(self) ? [] : [newMemberRecord({ id: self, peerUrls: [] })];
  const single = (type: ConfChangeType, nodeId: number): ConfChange => ({
    transition: ConfChangeTransition.Auto,
    changes: [{ type, nodeId }],
    context: encodeConfChangeContext({ members: nodeId === self ? added : [] }),
  });
  const changes = isJoint(confState) ? [LEAVE_JOINT] : [];
  // A learner, a voter that the joint configuration was demoting, or a new id.
  if (!confState.voters.includes(self)) changes.push(single(ConfChangeType.AddNode, self));
  const others = memberIds(confState).filter((id) => id !== self);
  return [...changes, ...others.map((id) => single(ConfChangeType.RemoveNode, id))];
}

/** The configuration after all entries of the log are applied. */
async function confStateAtEnd(log: WalLevel, from: ConfState, appliedIndex: number): Promise<ConfState> {
  let confState = from;
  for await (const entries of batchesAfter(log, appliedIndex)) {
    for (const entry of entries) {
      if (!isConfChange(entry)) continue;
      // An invalid change is ignored here, since it is also refused when it is applied.
      const outcome = nextConfState(confState, decodeConfChange(entry));
      if (outcome.ok) confState = outcome.confState;
    }
  }
  return confState;
}
