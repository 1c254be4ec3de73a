/** Applies a configuration change to the tables of members, of the ladder and of standbys. */
import type { ConfChange, ConfState } from '@understudy/raft-core';
import type { AutomationTable } from './automation-table.js';
import { applyMemberChanges, recordAutomaticRemoval, refuseConfChange } from './member-changes.js';
import type { MemberTable } from './member-table.js';
import { recordStandbyChanges, refuseActivation } from './standby-changes.js';
import type { StandbyTable } from './standby-table.js';

export interface ClusterTables {
  readonly members: MemberTable;
  readonly ladder: AutomationTable;
  readonly standbys: StandbyTable;
}

/** The reason to refuse a configuration change; null to apply it. */
export function refuseChange(change: ConfChange, { members, standbys }: ClusterTables): string | null {
  return refuseConfChange(change, members) ?? refuseActivation(change, standbys);
}

/** `confState` is the configuration that the change led to. */
export function applyChange(
  change: ConfChange,
  { members, ladder, standbys }: ClusterTables,
  confState: ConfState,
): void {
  recordStandbyChanges(change, members, standbys, ladder.version);
  applyMemberChanges(change, members, confState);
  recordAutomaticRemoval(change, ladder);
  ladder.membersChanged(members);
}
