/** Names of members, for people. */
import { formatId } from '../records/member-id.js';
import type { MemberState } from '../tables/member-state.js';

interface Named {
  readonly id: number;
  readonly name: string;
}

/** A member publishes its name when it has caught up. Until then, it has the one that it was added under, or had as a standby. */
export function namedMember({ standbys, members }: MemberState, id: number): Named {
  const record = members.get(id);
  return { id, name: record?.name || (record?.addedAs ?? standbys.formerName(record?.registration ?? '') ?? '') };
}

/** The member's name, or else its id. */
export function nameOf({ id, name }: Named): string {
  return name === '' ? `member ${formatId(id)}` : name;
}

export function nameById(state: MemberState, id: number): string {
  return nameOf(namedMember(state, id));
}
