/** The tables of members, of the ladder and of standbys together: their rows, and how a configuration change applies. */
import type { ConfChange, ConfState } from '@understudy/raft-core';
import { type AutomationTable, LADDER_PREFIX } from './automation-table.js';
import { applyMemberChanges, recordAutomaticRemoval, refuseConfChange } from './member-changes.js';
import { MEMBER_PREFIX, type MemberTable } from './member-table.js';
import { recordStandbyChanges, refuseActivation } from './standby-changes.js';
import { STANDBY_TABLE_END, type StandbyTable } from './standby-table.js';

export interface ClusterTables {
  readonly members: MemberTable;
  readonly ladder: AutomationTable;
  readonly standbys: StandbyTable;
}

/** The range of all rows. A host keeps its own records outside it. */
export const TABLE_KEYS = { gte: Uint8Array.of(MEMBER_PREFIX), lt: Uint8Array.of(STANDBY_TABLE_END) };

/** The table that loads the row with this key, which must be in `TABLE_KEYS`. */
export function tableOf([prefix = 0]: Uint8Array): keyof ClusterTables {
  if (prefix === LADDER_PREFIX) return 'ladder';
  return prefix < LADDER_PREFIX ? 'members' : 'standbys';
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
