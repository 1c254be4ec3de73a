/** Names of members, for people. */
import { formatId } from '../records/member-id.js';
import type { MemberState } from '../tables/member-state.js';

interface Named {
  readonly id: number;
  readonly name: string;
}

/** A member publishes its name when it has caught up. Until then, it has the one that it was added under, or had as a standby. */
export function memberName({ standbys, members }: MemberState, { id, name }: Named): string {
  const record = members.get(id);
  return name || (record?.addedAs ?? standbys.formerName(record?.registration ?? '') ?? '');
}

export function namedMember(state: MemberState, id: number): Named {
  return { id, name: memberName(state, { id, name: state.members.get(id)?.name ?? '' }) };
}

/** The member's name, or else its id. */
export function nameOf({ id, name }: Named): string {
  return name === '' ? `member ${formatId(id)}` : name;
}

export function nameById(state: MemberState, id: number): string {
  return nameOf(namedMember(state, id));
}

/** `a`, `a and b`, `a, b and c` */
export function listed(names: readonly string[], last = 'and'): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} ${last} ${names.at(-1)}`;
}
