/** The safety properties of a planned action. They look at its effect, not at how the planner chose it. */
import {
  type Action,
  type ClusterView,
  type MemberView,
  type Policy,
  quorumSize,
  verdictOf,
} from '@understudy/membership';
import type { Intent } from './intent.js';

export interface PlannedAction {
  readonly action: Action;
  readonly view: ClusterView;
  readonly policy: Policy;
  readonly intent: Intent;
  readonly nowMs: number;
  /** Whether the member's machine is down because it was shut down cleanly. */
  readonly isShutDown: (member: MemberView) => boolean;
  /** The peer URLs of the machines that were activated for an unreachable voter, and have not voted since. */
  readonly unused: ReadonlySet<string>;
  /** False if the member is unreachable, or if the leader should have noticed that its machine is down. */
  readonly isUp: (member: MemberView) => boolean;
}

/** A minute, less the time between two observations of the leader. */
const QUIET_MS = 59_000;

/** Each returns true if its property is violated. */
export const ACTION_CHECKS: Readonly<Record<string, (planned: PlannedAction) => boolean>> = {
  'repair-keeps-tolerance': (planned) =>
    planned.action.type !== 'remove' &&
    tolerance(votersAfter(planned), planned) < tolerance(votersOf(planned.view), planned),
  'removal-keeps-quorum': (planned) =>
    tolerance(votersOf(planned.view), planned) >= 0 && tolerance(votersAfter(planned), planned) < 0,
  'healthy-voter-stays': (planned) =>
    !isJustifiedMove(planned) &&
    outgoing(planned).some(({ role, answers }) => role === 'voter' && answers) &&
    (planned.action.type !== 'remove' || !['over-size', 'drained', 'replaced'].includes(planned.action.cause)),
  'size-kept': (planned) =>
    planned.action.type === 'remove' &&
    planned.action.cause === 'over-size' &&
    votersAfter(planned).length < Number(planned.policy.activeSize),
  'kept-member-stays': (planned) =>
    !isJustifiedMove(planned) && outgoing(planned).some(({ id, answers }) => answers && planned.intent.kept.has(id)),
  'dismissed-stays-out': ({ action, view, intent }) => {
    if (action.type !== 'activate') return false;
    const standby = view.standbys.find(({ registrationId }) => registrationId === action.registrationId);
    return intent.dismissed.has(standby?.peerUrls[0] ?? '');
  },
  'copy-waits': (planned) => {
    const outage = outageBehind(planned);
    const { failoverAfterMs, warmReserve } = planned.policy;
    // A flapping voter is replaced at once.
    if (outage === undefined || warmReserve === true || outage.voter.track.falls.length > 2) return false;
    const waitsInFull = warmReserve === false || planned.isShutDown(outage.voter);
    return outage.forMs < (waitsInFull ? failoverAfterMs : failoverAfterMs / 3);
  },
  'unused-learner-is-free': (planned) =>
    planned.action.type === 'remove' &&
    planned.action.cause === 'surplus' &&
    planned.action.automatic &&
    outgoing(planned).some(({ peerUrls }) => planned.unused.has(peerUrls.join())),
  'automatic-size': ({ action, view, policy }) => {
    if (action.type !== 'fix-active-size') return false;
    if (policy.activeSize === 'auto') return action.size < votersOf(view).filter(({ lost }) => !lost).length - 1;
    const isAdded = ({ pinned, role, origin }: MemberView): boolean =>
      pinned || (role === 'learner' && origin === 'operator');
    return policy.activeSizeBy === undefined || action.size <= policy.activeSize || !view.members.some(isAdded);
  },
  'flapping-alarm-stays': ({ action, view }) => {
    if (action.type !== 'alarm' || action.alarm !== 'flapping' || action.raised) return false;
    const { falls = [], lookedAtMs = 0 } = view.members.find(({ id }) => id === action.memberId)?.track ?? {};
    const [third = 0, second = 0, last = 0] = falls.slice(-3);
    return falls.length > 2 && Math.max(second - third, last - second, lookedAtMs - last) < QUIET_MS;
  },
  'zones-spread': ({ action, view, policy }) =>
    action.type === 'reserve' && policy.spreadBy !== 'none' && isCrowded(view, policy, action),
};

export function votersOf({ members }: ClusterView): MemberView[] {
  return members.filter(({ role }) => role === 'voter');
}

/** The unreachable voter for which the action activates a standby, and the length of its outage. */
export function outageBehind({ action, view, nowMs }: PlannedAction): { voter: MemberView; forMs: number } | undefined {
  if (action.type !== 'activate' || action.purpose !== 'failover') return undefined;
  const voter = view.members.find(({ id, answers }) => id === action.forMemberId && !answers);
  return voter && { voter, forMs: nowMs - (voter.track.quietSinceMs ?? nowMs) };
}

/** The members that the action removes or demotes. */
function outgoing({ action, view }: PlannedAction): MemberView[] {
  const ids = action.type === 'remove' ? action.memberIds : action.type === 'swap' ? [action.demoteId] : [];
  return view.members.filter(({ id }) => ids.includes(id));
}

/** A swap that takes the vote from an unfit or slow voter, spreads the voters over zones, or lowers an ordinal. */
function isJustifiedMove(planned: PlannedAction): boolean {
  const { action, view } = planned;
  if (action.type !== 'swap') return false;
  const shared = (all: readonly MemberView[]): number =>
    all.flatMap((a) => all.filter((b) => a.zone === b.zone || a.zone === '' || b.zone === '')).length;
  const ordinals = (all: readonly MemberView[]): number => all.reduce((sum, { ordinal }) => sum + (ordinal ?? 0), 0);
  const [before, after] = [votersOf(view), votersAfter(planned)];
  const gain = shared(before) - shared(after) || ordinals(before) - ordinals(after);
  return gain > 0 || outgoing(planned).some((voter) => voter.slowByMs || verdictOf(view, voter).state === 'unfit');
}

function votersAfter(planned: PlannedAction): MemberView[] {
  const { action, view } = planned;
  const promoted = action.type === 'promote' ? action.memberIds : action.type === 'swap' ? [action.promoteId] : [];
  const gone = outgoing(planned);
  return view.members.filter(
    (member) => (member.role === 'voter' || promoted.includes(member.id)) && !gone.includes(member),
  );
}

function tolerance(voters: readonly MemberView[], { isUp }: PlannedAction): number {
  return voters.filter(isUp).length - quorumSize(voters.length);
}

/** True if the chosen zone gets a majority even by the lowest count, and another would not even by the highest. */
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
