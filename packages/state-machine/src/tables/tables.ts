/** The replicated tables beside the keys. */
import type { MemberTable, StandbyTable } from '@understudy/cluster/internal/tables';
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
