// What a plan means for one member, with the words that an operator reads.
import { type ClusterView, formatDuration, type MemberView, type Policy } from '../src/index.js';
import { NOW_MS, planned, voter } from './views.js';

/** Members by id, and how each differs from a healthy voter. */
export type Changes = Readonly<Record<number, Partial<MemberView>>>;

/** The voters with the ids from 1 to `count`. */
export function voters(count: number, changes: Changes = {}): MemberView[] {
  return Array.from({ length: count }, (_, place) => voter(place + 1, changes[place + 1]));
}

/**
 * The actions of the plan but for alarms, then the holds of this member: each in short, a bar, and its text without the
 * hex ids. `counted` marks a removal that counts against `maxAutoRemovals`; `for` says how long a hold has to go.
 */
export function fateOf(
  id: number,
  members: readonly MemberView[],
  given: Partial<Policy> = {},
  rest: Partial<ClusterView> = {},
): string[] {
  const { does, full } = planned(members, given, rest);
  const actions = full.actions
    .filter(({ type }) => type !== 'alarm')
    .map((action, place) => {
      const counted = action.type === 'remove' && action.automatic ? ', counted' : '';
      return `${does[place]}${counted} | ${action.text}`;
    });
  const holds = full.holds
    .filter(({ memberId }) => memberId === id)
    .map(({ reason, untilMs, text }) => {
      const time = untilMs === null ? '' : ` for ${formatDuration(untilMs - NOW_MS)}`;
      return `${reason}${time} | ${text}`;
    });
  return [...actions, ...holds].map((line) => line.replaceAll(/ \([0-9a-f]{16}\)/g, ''));
}
