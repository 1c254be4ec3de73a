/**
 * Checks whether a log and a state belong together, before they are used. Each may be valid by itself and still be
 * older than the other, if it was restored from a copy or has lost records that its own checks do not detect. Pure.
 */
import type { SnapshotMeta } from '@understudy/raft-core';
import type { RaftLog } from '@understudy/raft-node';

export type LogStateMatch =
  | { readonly kind: 'agree' }
  /** The log has lost entries that the state contains. */
  | { readonly kind: 'log-behind'; readonly damage: string }
  /** The state ends before the log begins; index 0 if there is none. */
  | { readonly kind: 'state-behind'; readonly damage: string };

type Ends = Pick<RaftLog, 'pendingInstall' | 'recovering' | 'firstIndex' | 'lastIndex'>;

export function matchLogAndState(log: Ends, { index }: SnapshotMeta): LogStateMatch {
  // If a crash interrupted the install of a snapshot, it is finished or undone first.
  if (log.pendingInstall !== null) return { kind: 'agree' };
  if (index < log.firstIndex() - 1) {
    return { kind: 'state-behind', damage: `the state is at ${index}; the log begins at ${log.firstIndex()}` };
  }
  // While a member recovers, its log may end before its state.
  if (index <= log.lastIndex() || log.recovering !== null) return { kind: 'agree' };
  return { kind: 'log-behind', damage: `the state is at ${index}; the log ends at ${log.lastIndex()}` };
}
