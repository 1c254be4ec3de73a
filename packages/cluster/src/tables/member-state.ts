/** What this package needs of the replicated state of a member. The host stores the tables beside its own data. */

import type { ConfState, SnapshotMeta } from '@understudy/raft-core';
import type { StateMachine } from '@understudy/raft-node';
import { formatId } from '../records/member-id.js';
import { type ClusterReport, memberView } from '../records/member-view.js';
import type { ClusterTables } from './conf-changes.js';

export interface MemberState extends ClusterTables, Pick<StateMachine, 'durable' | 'flush'> {
  /** Index, term and configuration of the last applied entry. */
  readonly applied: SnapshotMeta;
  readonly confState: ConfState;
  /** The cluster version, which says what members may propose, send and store. */
  readonly version: number;
  /** A table may have changed. Emitted after the turn that applied the change. */
  on(event: keyof ClusterTables, listener: () => void): unknown;
  /** The state on disk has failed, so the member must stop. */
  on(event: 'failure', listener: (error: Error) => void): unknown;
  emit(event: 'failure', error: Error): unknown;
}

type KnownState = Pick<MemberState, 'members' | 'confState' | 'applied'>;

/** A member's report about its cluster, for other machines. Null until a configuration is applied. */
export function clusterReport(clusterId: number, state: KnownState, leader: number): ClusterReport | null {
  const members = state.members.list();
  if (members.length === 0) return null;
  return {
    clusterId: formatId(clusterId),
    members: members.map((record) => memberView(record, state.confState)),
    leaderId: leader === 0 ? '' : formatId(leader),
    appliedIndex: state.applied.index,
  };
}
