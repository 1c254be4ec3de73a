/** Applies a configuration change to the tables of members, of the ladder and of standbys. */
import type { ConfChange, ConfState } from '@understudy/raft-core';
import type { LadderTable } from './ladder-table.js';
import { applyMemberChanges, recordAutomaticRemoval, refuseConfChange } from './member-changes.js';
import type { MemberTable } from './member-table.js';
import { recordStandbyChanges, refuseActivation } from './standby-changes.js';
import type { StandbyTable } from './standby-table.js';

export interface Tables {
  readonly members: MemberTable;
  readonly ladder: LadderTable;
  readonly standbys: StandbyTable;
}

/** Independent tables on which changes can be tried. They have no events and no migration, and must not be stored. */
export function copyTables({ members, ladder, standbys }: Tables): Tables {
  return { members: members.copy(), ladder: ladder.copy(), standbys: standbys.copy() };
}

/** The reason to refuse a configuration change; null to apply it. */
export function refuseChange(change: ConfChange, { members, standbys }: Tables): string | null {
  return refuseConfChange(change, members) ?? refuseActivation(change, standbys);
}

/** `confState` is the configuration that the change led to. */
export function applyChange(change: ConfChange, { members, ladder, standbys }: Tables, confState: ConfState): void {
  recordStandbyChanges(change, members, standbys, ladder.version);
  applyMemberChanges(change, members, confState);
  recordAutomaticRemoval(change, ladder);
  ladder.membersChanged(members);
}
