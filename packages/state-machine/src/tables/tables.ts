/** The replicated tables beside the keys. */
import {
  applyChange as apply,
  type MemberTable,
  refuseChange as refuse,
  type StandbyTable,
} from '@understudy/cluster/internal/tables';
import type { ConfChange, ConfState } from '@understudy/raft-core';
import type { LadderTable } from './ladder-table.js';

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
export const refuseChange: (change: ConfChange, tables: Tables) => string | null = refuse;

/** `confState` is the configuration that the change led to. */
export const applyChange: (change: ConfChange, tables: Tables, confState: ConfState) => void = apply;
