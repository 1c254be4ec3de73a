/**
 * What a start does about damage. A log is refetched from the other voters if they are a quorum, and a state from any
 * other member. Otherwise the member refuses to start.
 */

import { promisify } from 'node:util';
import type { SnapshotMeta } from '@understudy/raft-core';
import { WalError, WalLevel, type WalLevelOptions } from '@understudy/wal-level';
import type { KnownMembers } from './known-members.js';
import { matchLogAndState } from './log-and-state.js';

export interface LogRepairDeps {
  readonly logger: Record<'warn' | 'error', (fields: object, text: string) => void>;
  /** The error for a log that cannot be refetched. */
  readonly refuse: (damage: string) => Error;
}

interface OpenLogDeps extends LogRepairDeps {
  readonly open: (options: WalLevelOptions) => Promise<WalLevel>;
  /** The last entry in the durable state. Like `findKnown`, it is called only if the log is damaged. */
  readonly readApplied: () => Promise<WalLevelOptions['applied']>;
  readonly findKnown: () => Promise<KnownMembers>;
}

/** Whether the other voters are a quorum, and so can confirm a commit index without this member. */
export function canRecoverFromPeers({ self, members }: KnownMembers): boolean {
  const voters = members.filter(({ voter }) => voter);
  const others = voters.filter(({ id }) => id !== self).length;
  return others >= Math.floor(voters.length / 2) + 1;
}

/** A state has only committed entries, so one other member is enough to repair it, even a learner. */
export function hasPeers({ self, members }: KnownMembers): boolean {
  return members.some(({ id }) => id !== self);
}

/** Damage to entries that the state contains is compacted. After other damage, the log is opened to be refetched. */
export async function openOrRepairLog({
  open,
  readApplied,
  findKnown,
  refuse,
  logger,
}: OpenLogDeps): Promise<WalLevel> {
  const found = await open({}).catch(asDamage);
  if (found instanceof WalLevel) return found;
  const damage = found.message;
  const applied = await readApplied();
  const compacted = await open({ applied }).catch(asDamage);
  if (compacted instanceof WalLevel) {
    logger.warn(
      { damage, firstIndex: compacted.firstIndex() },
      'the log was damaged, and is repaired without loss; check the disk',
    );
    return compacted;
  }
  if (!canRecoverFromPeers(await findKnown())) throw refuse(damage);
  logger.error({ damage }, 'the log is damaged: this member refetches the lost entries from its peers');
  return open({ applied, recover: true });
}

/** Throws any other error. */
function asDamage(error: unknown): WalError {
  if (error instanceof WalError && error.code === 'damaged') return error;
  throw error;
}

/**
 * Checks that a log and a state belong together, and refetches a log that ends before the state. If the state ends before
 * the log begins, this resolves with that damage, and otherwise with null.
 */
export async function reconcileLog(
  { logger, refuse }: LogRepairDeps,
  { log, known }: { readonly log: WalLevel; readonly known: KnownMembers },
  durable: SnapshotMeta,
): Promise<string | null> {
  const match = matchLogAndState(log, durable);
  if (match.kind === 'agree') return null;
  const { damage } = match;
  if (match.kind === 'state-behind') return damage;
  if (!canRecoverFromPeers(known)) throw refuse(damage);
  logger.error({ damage }, 'the log is behind its state: this member refetches the lost entries from its peers');
  // It may be an older copy, without the member's latest votes.
  const recovery = { reason: damage, highWaterIndex: durable.index, highWaterTerm: durable.term, voteProven: false };
  await promisify(log.beginRecovery).call(log, recovery);
  return null;
}
