/**
 * Raises the revision of a recovered member above those that the lost members may have issued, and marks it compacted.
 * So no fencing token repeats, and a watch from an earlier revision fails instead of skipping writes.
 */
import { promisify } from 'node:util';
import { type RevisionRaise, recoveredRevision } from '@understudy/mvcc';
import type { ReplicatedState } from '@understudy/state-machine';
import type { WalLevel } from '@understudy/wal-level';
import { ConfigError } from './config-error.js';

/** Only for a cluster of one that has applied its whole log and serves nobody. Rejects with ConfigError. */
export async function bumpRevision(log: WalLevel, state: ReplicatedState, raise: RevisionRaise): Promise<void> {
  const { ladder, mvcc } = state;
  const [from, to] = [mvcc.revision, raisedRevision(state, raise)];
  if (to === from) return;
  const flush = promisify(state.flush).bind(state);
  await flush();
  mvcc.copy.raiseRevision(to);
  mvcc.compact(to);
  // Without an owner, the cluster's version may not allow this row.
  if (ladder.backups.ownerId !== null) ladder.setBackups({ ...ladder.backups, bump: { from, to } });
  await flush();
  // No entry has this change, so neither a new member nor a repair may build a state from the log.
  await promisify(log.compact).call(log, state.durable.index);
}

function raisedRevision({ ladder, mvcc }: ReplicatedState, raise: RevisionRaise): number {
  // Until a migration ends, etcd issues the revisions, and the copy must continue at the next one.
  if (ladder.migration.isClosed) return mvcc.revision;
  try {
    return recoveredRevision(mvcc.revision, raise, Date.now());
  } catch (cause) {
    throw ConfigError.forFlag('bump-revision', (cause as RangeError).message, { cause });
  }
}
