/** Gives the log of a removed member a new member id, since a cluster never accepts a removed one again. */
import assert from 'node:assert';
import { rename, rm } from 'node:fs/promises';
import { promisify } from 'node:util';
import type { SnapshotMeta } from '@understudy/raft-core';
import { WalLevel } from '@understudy/wal-level';
import { randomId } from '../records/member-id.js';
import { batchesAfter } from './log-batches.js';

/**
 * Closes `old`, and opens its replacement, which has the entries that the state at `durable` lacks. This is not atomic,
 * so `directory` must be in a copy of the member. `old` must have been moved to a new cluster.
 */
export async function withNewMemberId(old: WalLevel, directory: string, durable: SnapshotMeta): Promise<WalLevel> {
  const { clusterId, formerClusterId } = old.identity;
  const next = `${directory}.next`;
  const identity = { memberId: randomId(), clusterId: formerClusterId };
  const log = await WalLevel.open({ directory: next }, { identity, engine: old.engine });
  try {
    await copyEntries(old, log, durable);
    const end = Math.max(old.lastIndex(), durable.index);
    assert(log.lastIndex() === end, `the new log ends at ${log.lastIndex()}, and must end at ${end}`);
  } finally {
    await promisify(log.close).call(log);
  }
  await promisify(old.close).call(old);
  await rm(directory, { recursive: true });
  await rename(next, directory);
  return WalLevel.open({ directory }, { newClusterId: clusterId });
}

async function copyEntries(from: WalLevel, to: WalLevel, durable: SnapshotMeta): Promise<void> {
  const append = promisify(to.append).bind(to);
  const hardState = { term: Math.max(from.hardState.term, durable.term), vote: 0, commit: durable.index };
  await append({ hardState, entries: [], snapshot: durable.index > 0 ? durable : null, mustSync: true });
  for await (const entries of batchesAfter(from, durable.index)) {
    const commit = Math.max(durable.index, Math.min(from.hardState.commit, to.lastIndex() + entries.length));
    await append({ hardState: { ...hardState, commit }, entries, snapshot: null, mustSync: true });
  }
}
