/**
 * How an operator's command changes a number that the automation has recorded as `activeSize`. Without this, a standby
 * would fill the place of the old voter after "add the new one, remove the old one".
 */

import { MAX_ACTIVE_SIZE } from '../planner/fix-size.js';
import { assess, replacedBy, takesPlaceOf } from '../planner/situation.js';
import type { Policy } from '../policy/policy.js';
import { type ClusterView, findMember, MemberRole, type MemberView } from '../view/cluster-view.js';

export type SizingCommand = 'promote' | 'demote' | 'remove' | 'drain' | 'cancel-drain';

/** The size after the command on this member; undefined if it stays. `view` is from before the command. */
export function sizeAfter(view: ClusterView, policy: Policy, command: SizingCommand, id: number): number | undefined {
  const { sized, followsCommands, staying, target } = assess(view, policy, 0);
  const member = findMember(view, id);
  if (!sized || !followsCommands || member === undefined || staying.length > target) return undefined;
  const isEven = target % 2 === 0;
  if (command === 'promote') {
    const needsPlace = !member.draining && replacedBy({ view }, member) === undefined;
    return needsPlace && staying.length === target && target < MAX_ACTIVE_SIZE ? target + 1 : undefined;
  }
  if (command === 'cancel-drain') {
    const hasNoPlace = staying.filter(({ replaces }) => replaces !== id).length === target;
    return member.role === MemberRole.Voter && member.draining && hasNoPlace && target < MAX_ACTIVE_SIZE
      ? target + 1
      : undefined;
  }
  // The place belongs to the replacement.
  if (member.draining || view.members.some((other) => takesPlaceOf(other, member))) return undefined;
  // An even size survives no more failures than the next lower one, so any voter takes its place along.
  const lowers = staying.includes(member)
    ? isEven || (command !== 'drain' && member.answers && target > 3)
    : isEven && hasFailedOver(member) && staying.some(({ origin }) => origin === 'automation');
  return lowers ? target - 1 : undefined;
}

/** Whether the member is down, and has the triggers that a swap gives to a former voter. */
function hasFailedOver({ role, answers, started, triggers }: MemberView): boolean {
  return role === MemberRole.Learner && started && !answers && triggers.join === false && triggers.size === undefined;
}
