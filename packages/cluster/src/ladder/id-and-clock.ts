/** Values that make a change unique: ids that were never used, and the time of the change. */

import { randomId } from '../records/member-id.js';
import type { MemberTable } from '../tables/member-table.js';
export interface IdAndClock {
  readonly newId: () => number;
  /** Milliseconds since 1970. */
  readonly epochMs: () => number;
}

export const SYSTEM_ID_AND_CLOCK: IdAndClock = { newId: randomId, epochMs: () => Date.now() };

/** An id that no member has or had. */
export function unusedId(members: MemberTable, { newId }: IdAndClock): number {
  let id = newId();
  while (members.get(id) !== undefined || members.wasRemoved(id)) id = newId();
  return id;
}
