/** How a suggested command refers to a member. */
import type { MemberView } from '../view/cluster-view.js';
import { formatId } from '../view/format-id.js';

type Named = Pick<MemberView, 'id' | 'name'>;

export function hasNamesake({ id, name }: Named, members: readonly Named[]): boolean {
  return members.some((other) => other.name === name && other.id !== id);
}

/** The member's name, if that is unique and a shell reads it as one plain word; otherwise its id. */
export function memberArgument(member: Named, members: readonly Named[]): string {
  const isUsable = /^\w[\w.-]*$/.test(member.name) && !hasNamesake(member, members);
  return isUsable ? member.name : formatId(member.id);
}
