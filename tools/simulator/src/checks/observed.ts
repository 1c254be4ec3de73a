/** What the invariants see of a running member: of a process in a cluster, or of a whole server. */
import type { Mvcc } from '@understudy/mvcc';
import type { ConfState, SnapshotMeta } from '@understudy/raft-core';
import type { NodeCore } from '@understudy/raft-node/testing';

export interface Observed {
  readonly id: number;
  /** Null until the member has started. */
  readonly core: Pick<NodeCore<unknown, unknown>, 'applied' | 'commit' | 'confState' | 'isLeader' | 'term'> | null;
  readonly state: { readonly mvcc: Mvcc; readonly durable: SnapshotMeta; readonly appliedIndex: number } | null;
  readonly failure: Error | null;
  /** The values after the last event, for the invariants to compare with. */
  readonly seen: { term: number; commit: number; applied: number; leaderTerm: number };
  /** The configuration in force before the present event. */
  readonly confBefore: ConfState | null;
  /** A snapshot is replacing the state. */
  readonly installing: boolean;
}
