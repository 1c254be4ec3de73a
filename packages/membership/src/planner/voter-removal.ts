/**
 * The rules for every removal of a voter by the automation, whatever its cause: the slack, never two voters, the leader
 * transfers leadership first, and a limit within a window. Rules 1, 3, 6 and 7 of the planner.
 */
import { formatDuration } from '../policy/duration.js';
import { countsNow, slackWith, toleranceWith } from '../rules/quorum.js';
import { whyDisconnected } from '../rules/tolerance.js';
import { pickTransferTarget } from '../rules/transfer-target.js';
import { describeMember, type MemberView } from '../view/cluster-view.js';
import { counted } from '../view/counted.js';
import type { RemovalCause } from './action.js';
import type { Hold } from './hold.js';
import { holdMember, type Situation } from './situation.js';
import { act, hold, type Step, stamp } from './step.js';

export interface VoterRemoval {
  /** One, or two in a joint step. */
  readonly members: readonly [MemberView, ...MemberView[]];
  readonly cause: RemovalCause;
  /** Whether the removal counts against `maxAutoRemovals`. */
  readonly automatic: boolean;
  /** The lowest slack that the removal may lead to. A removal that does not lower the slack is always allowed. */
  readonly slackFloor: number;
  readonly text: string;
}

export function removeVoters(situation: Situation, removal: VoterRemoval): Step {
  const held =
    holdSlack(situation, removal) ?? (removal.automatic ? holdWindow(situation, removal.members) : undefined);
  if (held !== undefined) return hold(held);
  const memberIds = removal.members.map(({ id }) => id).sort((a, b) => a - b);
  if (memberIds.includes(situation.view.leaderId)) return handOver(situation, memberIds);
  const { cause, automatic, text } = removal;
  return act({ type: 'remove', memberIds, cause, automatic, ...stamp(situation, text) }, memberIds);
}

function holdSlack(situation: Situation, { members, slackFloor, cause }: VoterRemoval): Hold | undefined {
  const [first] = members;
  const rest = situation.voters.filter((voter) => !members.includes(voter));
  const who = members.map(describeMember).join(' and ');
  const after = slackWith(
    situation.view,
    rest.map(({ id }) => id),
  );
  const refused = (text: string): Hold => holdMember(first, 'slack', text);
  if (rest.length === 0) return refused(`${who} stays until another member votes: it is the only voter`);
  const disconnected = members.some(countsNow) ? whyDisconnected(rest, slackFloor) : undefined;
  if (disconnected !== undefined) return refused(`${who} stays: ${disconnected}`);
  // The voter that would be left must be able to carry the cluster alone.
  if (after < 0 || (cause === 'left' && first.answers && toleranceWith(rest) < 0)) {
    return refused(`${who} stays: of the other voters, too few answer to be a quorum without it`);
  }
  // Its machine stops anyway.
  if (cause === 'left') return undefined;
  // Two voters are allowed if that was asked for, also on the way to one. A lost voter does not count as the third: the
  // other two were the whole quorum already, and once it is removed its machine can return as a new member.
  if (cause !== 'lost' && rest.length === 2) {
    const two = `without ${who} two voters would be left, and two stop when either fails`;
    if (!situation.sized || situation.target > 2) {
      const until = cause === 'drained' || cause === 'replaced' ? '; it leaves when another one votes' : '';
      return holdMember(first, 'two-voters', `${two}${until}`);
    }
    const pinned = rest.find((voter) => voter.pinned && !voter.draining);
    if (situation.target === 1 && pinned !== undefined && first.answers) {
      const why = `${describeMember(pinned)} stays too, since an operator promoted it`;
      return holdMember(first, 'two-voters', `${two}; ${why}. Drain that one, or remove ${who} anyway`);
    }
  }
  const lowers = after < situation.slack;
  if (lowers && after < slackFloor) {
    const others = after === 0 ? 'no other voter' : `only ${counted(after, 'other voter')}`;
    return refused(`${who} stays: without it ${others} could fail; at least ${slackFloor} must be able to`);
  }
  if (members.some(({ answers }) => answers) && after < 1 && rest.length > 1) {
    return refused(`${who} stays: without it no other voter could fail`);
  }
  return undefined;
}

/** Whether the window limits the removal of a lost member, which never answers again and keeps its machine out. */
export function isLossLimited({ view, policy }: Situation): boolean {
  return view.exemptsLost !== true || policy.maxAutoRemovals === 0;
}

/** The hold for a removal that would exceed `maxAutoRemovals`; undefined if the removal is allowed now. */
export function holdWindow(situation: Situation, members: readonly [MemberView, ...MemberView[]]): Hold | undefined {
  const { policy, nowMs, view } = situation;
  const recent = view.removals
    .map(({ atMs }) => atMs)
    .filter((atMs) => nowMs - atMs < policy.removalWindowMs)
    .sort((a, b) => a - b);
  if (recent.length < policy.maxAutoRemovals) return undefined;
  const who = members.map(describeMember).join(' and ');
  const limit = `at most ${policy.maxAutoRemovals} in ${formatDuration(policy.removalWindowMs)}`;
  const text = `the removal of ${who} waits: the automation removes ${limit} (maxAutoRemovals, removalWindow)`;
  const next = recent[recent.length - policy.maxAutoRemovals];
  // If `maxAutoRemovals` is 0, the hold never expires.
  const untilMs = next === undefined ? null : next + policy.removalWindowMs;
  return holdMember(members[0], 'removal-limit', text, untilMs);
}

function handOver(situation: Situation, leavingIds: readonly number[]): Step {
  const { view } = situation;
  const leader = { id: view.leaderId, name: situation.voters.find(({ id }) => id === view.leaderId)?.name ?? '' };
  const target = pickTransferTarget(view, leavingIds);
  const who = describeMember(leader);
  if (!target.ok) return hold(holdMember(leader, 'no-successor', `${who} leads and is to be removed; ${target.text}`));
  const to = describeMember(situation.voters.find(({ id }) => id === target.id) ?? { id: target.id, name: '' });
  const text = `hand over to ${to}, since ${who} leads and is to be removed`;
  return act({ type: 'transfer-leadership', toId: target.id, ...stamp(situation, text) }, leavingIds);
}

/** The least slack that the removal of this voter may leave if an operator asked for it: rule 3. */
export function leastSlackFor(member: MemberView): number {
  return countsNow(member) ? 1 : 0;
}
