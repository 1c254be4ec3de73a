// What must hold whatever happens, said of what came of a plan and not of how it was found. Each looks at the cluster before
// and after one action of the automation, or at one that has come to rest; and says what is broken.
import {
  type Action,
  type ClusterView,
  type HoldReason,
  type MemberView,
  type Plan,
  type Policy,
  quorumSize,
  takesPlaceOf,
} from '@understudy/membership';
import type { Cluster } from './cluster.js';
import type { Operator } from './operator.js';

export interface Deed {
  readonly action: Action;
  readonly policy: Policy;
  readonly view: ClusterView;
  readonly slackBefore: number;
  readonly slackAfter: number;
  readonly operator: Operator;
}

type Property = (deed: Deed) => boolean;

const memberOf = ({ view }: Deed, id: number): MemberView | undefined => view.members.find((one) => one.id === id);
const votersOf = (view: ClusterView): MemberView[] => view.members.filter(({ role }) => role === 'voter');
const isRepair = ({ type }: Action): boolean => type === 'swap' || type === 'promote' || type === 'activate';

/** Members that the action takes out or demotes. */
function losers({ action, view }: Deed): MemberView[] {
  const ids = action.type === 'remove' ? action.memberIds : action.type === 'swap' ? [action.demoteId] : [];
  return view.members.filter(({ id }) => ids.includes(id));
}

/** By what the leader had seen when it acted. */
function seenSlackAfter(deed: Deed): number {
  const leaving = new Set(losers(deed).map(({ id }) => id));
  const left = votersOf(deed.view).filter(({ id }) => !leaving.has(id));
  return left.filter(({ answers }) => answers).length - quorumSize(left.length);
}

/** Each says when it is broken. */
export const OF_A_DEED: Readonly<Record<string, Property>> = {
  'no repair lowers the slack': ({ action, slackBefore, slackAfter }) => isRepair(action) && slackAfter < slackBefore,
  // Machines that died a moment ago may still seem to answer: no leader can know of them.
  'no removal loses the quorum': (deed) => deed.slackBefore >= 0 && deed.slackAfter < 0 && seenSlackAfter(deed) < 0,
  'no voter that answers leaves without a reason': (deed) =>
    losers(deed).some(({ role, answers }) => role === 'voter' && answers) &&
    (deed.action.type !== 'remove' || !['over-size', 'drained', 'replaced'].includes(deed.action.cause)),
  'no voter that answers is over-size while as many are wanted': (deed) =>
    deed.action.type === 'remove' &&
    deed.action.cause === 'over-size' &&
    votersOf(deed.view).length - deed.action.memberIds.length < Number(deed.policy.activeSize),
  'what an operator keeps stays while it answers': (deed) =>
    losers(deed).some(({ id, answers }) => answers && deed.operator.kept.has(id)),
  'a machine that an operator took out stays out': ({ action, view, operator }) => {
    if (action.type !== 'activate') return false;
    const standby = view.standbys.find(({ registrationId }) => registrationId === action.registrationId);
    return operator.out.has(standby?.peerUrls[0] ?? '');
  },
  'an automatic size is odd, and no less than the voters there are': ({ action, view }) =>
    action.type === 'fix-active-size' &&
    (action.size % 2 === 0 || action.size < votersOf(view).filter(({ lost }) => !lost).length - 1),
  'an alarm of flapping falls only after a quiet minute': (deed) => {
    if (deed.action.type !== 'alarm' || deed.action.alarm !== 'flapping' || deed.action.raised) return false;
    const { falls = [], lookedAtMs = 0 } = memberOf(deed, deed.action.memberId)?.track ?? {};
    const [third = 0, second = 0, last = 0] = falls.slice(-3);
    return falls.length > 2 && Math.max(second - third, last - second, lookedAtMs - last) < 59_000;
  },
  'no zone gets most of the voters if there is another choice': ({ action, view, policy }) => {
    if (action.type !== 'reserve' || policy.spreadBy === 'none') return false;
    return isCrowded(view, policy, action);
  },
};

/** The least that the chosen zone may have, beside the most that another may have: whoever else is coming is a matter of view. */
function isCrowded(view: ClusterView, policy: Policy, action: Action & { type: 'reserve' }): boolean {
  const taken = view.standbys.find(({ registrationId }) => registrationId === action.registrationId);
  const reserved = view.standbys.filter(({ reservation }) => reservation !== null);
  const isLeaving = ({ id, draining }: MemberView): boolean =>
    draining || id === action.forMemberId || view.members.some(({ replaces }) => replaces === id);
  const isSure = (voter: MemberView): boolean => voter.answers && !isLeaving(voter) && voter.track.falls.length < 3;
  const least = [...votersOf(view).filter(isSure), ...reserved];
  const most = [...view.members, ...reserved];
  const places = Math.max(votersOf(view).filter(isSure).length, Number(policy.activeSize) || 0);
  const wouldFill = (zone: string, there: readonly { readonly zone: string }[]): boolean =>
    (there.filter((one) => one.zone === zone).length + 1) * 2 > places;
  if (taken === undefined || !wouldFill(taken.zone, least)) return false;
  return view.standbys.some(({ zone, connected, drained, reservation, failedActivations }) => {
    const isFree = connected && !drained && reservation === null && failedActivations <= taken.failedActivations;
    return isFree && !wouldFill(zone, most);
  });
}

/** After long enough without events: what could still be done and is not. Empty for nothing. */
export function unfinished(cluster: Cluster, { holds }: Plan): string[] {
  const { policy } = cluster.policy;
  const view = cluster.view();
  if (!cluster.isLed || policy.paused || !policy.autoPromote.size || !policy.autoPromote.failover) return [];
  const voters = votersOf(view);
  const staying = voters.filter(({ draining }) => !draining);
  const well = staying.filter(({ answers }) => answers).length;
  const wanted = policy.activeSize === 'auto' ? staying.length : policy.activeSize;
  const learners = view.members.filter(({ role }) => role === 'learner');
  const able = learners.filter(
    ({ promotion, answers, draining }) => promotion === 'auto' && answers && !draining,
  ).length;
  const fit = view.standbys.filter(({ connected, drained }) => connected && !drained).length;
  const isFull = learners.filter(({ answers }) => answers).length >= policy.maxLearners;
  const takers = able + (isFull ? 0 : fit);
  const why = JSON.stringify(holds.map(({ text }) => text));
  const left: string[] = [];
  if (well < wanted && takers > 0 && (voters.length > 1 || takers > 1)) {
    left.push(`a voter is missing beside ${takers} that could take its place: ${well} of ${wanted}; ${why}`);
  }
  // A pinned voter keeps three from becoming one, and no place is free for a fourth.
  const keepsTwo = staying.length === 2 && staying.some(({ pinned }) => pinned);
  const isExplained = keepsTwo && holds.some(({ reason }) => reason === 'two-voters');
  if (voters.some(({ draining }) => draining) && takers > 0 && well >= wanted && !isExplained) {
    left.push(`a voter is drained, and still there: ${why}`);
  }
  return left;
}

/**
 * Commands that were accepted, and are still open though every machine has long run. What may hold one came later, and is to
 * be said: another command took a voter away, so that two would be left, or a member lost its data and never answers again.
 */
export function unended({ members }: ClusterView, { holds }: Plan): string[] {
  const voters = members.filter(({ role }) => role === 'voter');
  const isHeldBy = (id: number, why: HoldReason): boolean =>
    holds.some(({ memberId, reason }) => memberId === id && reason === why);
  const open = members.flatMap((member): { readonly of: number; readonly text: string }[] => {
    if (member.draining) return [{ of: member.id, text: `${member.name} is drained and still a ${member.role}` }];
    const old = voters.find(({ id }) => id === member.replaces);
    if (old === undefined || !takesPlaceOf(member, old) || isHeldBy(member.id, 'silent')) return [];
    return [{ of: old.id, text: `${member.name} has not replaced ${old.name}` }];
  });
  // An only voter waits for another one: what was to take its place may have been taken out since.
  const mayBeHeld = (id: number): boolean =>
    (voters.length === 1 && isHeldBy(id, 'slack')) ||
    (voters.length === 3 && isHeldBy(id, 'two-voters')) ||
    (voters.some(({ answers }) => !answers) && isHeldBy(id, 'slack'));
  const why = JSON.stringify(holds.map(({ text }) => text));
  return open.filter(({ of }) => !mayBeHeld(of)).map(({ text }) => `${text}: ${why}`);
}
