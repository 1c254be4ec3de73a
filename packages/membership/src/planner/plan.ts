/**
 * The planner. From one view, one policy and one moment it derives at most one change of the configuration, and a
 * reason for everything that it holds back. Repairs come before growth, and growth before shrinking. It has no clock
 * and no state; the order of members and standbys in the input does not matter.
 */
import type { Policy } from '../policy/policy.js';
import { canCommit, quorumSize } from '../rules/quorum.js';
import { type ClusterView, describeMember, MemberRole } from '../view/cluster-view.js';
import { describeFault } from '../view/fault.js';
import { type Action, changesConfig } from './action.js';
import { planAlarms } from './alarm-step.js';
import { assignLearners, readinessOf } from './assignment.js';
import { planDeparture } from './departure.js';
import { planFixSize, planResize } from './fix-size.js';
import type { Hold, HoldReason } from './hold.js';
import { planLearnerRemoval } from './learner-removal.js';
import { planLongSilence } from './long-silence.js';
import { nextMoment } from './moments.js';
import { planMove } from './move-step.js';
import { needsOf } from './need.js';
import { planOverSize } from './over-size.js';
import { planPromotion } from './promote-step.js';
import { overrideForScaleDown } from './scale-down.js';
import { assess, holdMember, type Situation } from './situation.js';
import { planStandbys } from './standby-step.js';
import { firstOf } from './step.js';
import { planSwap } from './swap.js';
import { chooseMove, NO_MOVE } from './vote-move.js';

export interface Plan {
  /**
   * The actions to carry out, in this order: alarms, changes of the registry and of the policy, then at most one change
   * of the configuration or one transfer of leadership.
   */
  readonly actions: readonly Action[];
  /**
   * What the planner is holding back, and why. Sorted by member, then by standby; those that concern the whole plan
   * come first.
   */
  readonly holds: readonly Hold[];
  /** When to plan again even if nothing happens, milliseconds; null if only a change of the view can matter. */
  readonly nextCheckAtMs: number | null;
  /** The number of working voters beyond the quorum; negative if the quorum is lost. */
  readonly slack: number;
  /** The plan in words, one line each: the state, the faults, the actions, the holds. */
  readonly explain: readonly string[];
}

export function plan(view: ClusterView, policy: Policy, nowMs: number): Plan {
  const effective = overrideForScaleDown(view, policy);
  const situation = assess(effective.view, effective.policy, nowMs);
  const { actions, holds } = decide(situation);
  const general = holdEverything(view, effective.policy);
  if (general === undefined) return finish(situation, actions, holds, []);
  // An operator wants to know what a pause prevents. What an unconfirmed leader would do is of no use.
  if (general.reason !== 'paused') return finish(situation, [], [general, ...holds], []);
  const reworded = holds.map((one) => (ANNOUNCING.has(one.reason) ? { ...one, text: butForPause(one) } : one));
  return finish(situation, [], [general, ...reworded], actions.map(butForPause));
}

/** The holds that announce an action for the end of a delay. */
const ANNOUNCING: ReadonlySet<HoldReason> = new Set<HoldReason>(['suspect', 'silent-delay']);

function butForPause({ text }: Action | Hold): string {
  return `but for the pause: ${text}`;
}

/** The plan, unless something forbids every action. */
function decide(situation: Situation): { readonly actions: Action[]; readonly holds: Hold[] } {
  // Everything else depends on the size.
  const resize = planResize(situation);
  if (resize !== undefined) return { actions: [resize], holds: [] };
  const readiness = readinessOf(situation);
  const repairs = needsOf(situation);
  const move = repairs.length > 0 ? NO_MOVE : chooseMove(situation, readiness);
  const assignments = [...assignLearners(situation, repairs, readiness), ...move.assignments];
  const standbys = planStandbys(situation, assignments);
  const size = planFixSize(situation, assignments, readiness);
  const { candidate, holds } = firstOf([
    planSwap(situation, assignments, readiness),
    planPromotion(situation, assignments, readiness),
    planDeparture(situation, assignments, standbys.awaited),
    standbys.step,
    planLearnerRemoval(situation, assignments, move.holds),
    planOverSize(situation),
    planLongSilence(situation),
    planMove(situation, move.assignments, readiness),
  ]);
  const main = candidate === null ? [] : [candidate.action];
  const actions = [...planAlarms(situation, standbys.unmet), ...standbys.registry, ...size.actions, ...main];
  return { actions, holds: [...size.holds, ...move.holds, ...holds] };
}

/** A reason that forbids every action, whatever the state of the members. */
function holdEverything(view: ClusterView, policy: Policy): Hold | undefined {
  const held = (reason: HoldReason, text: string): Hold => holdMember({ id: 0 }, reason, text);
  if (policy.paused) return held('paused', 'automation is paused');
  const hasQuorum = canCommit(view);
  if (!hasQuorum && view.members.some(({ fault, role }) => fault != null && role === MemberRole.Voter)) {
    return held('leadership-unconfirmed', 'the voters that answer and can write are not a quorum');
  }
  if (!view.leadershipConfirmed || !hasQuorum) {
    const whose = view.outgoingVoters.length > 0 ? 'of the voters before the change or after it ' : '';
    return held('leadership-unconfirmed', `no quorum ${whose}has just answered this leader`);
  }
  if (!view.committedInTerm) return held('nothing-committed', `nothing is committed in term ${view.term} yet`);
  if (view.configInFlight || view.outgoingVoters.length > 0) {
    return held('config-in-flight', 'another change of the configuration is under way');
  }
  return undefined;
}

function finish(
  situation: Situation,
  actions: readonly Action[],
  holds: readonly Hold[],
  dry: readonly string[],
): Plan {
  const { slack: spare } = situation;
  const sorted = distinct(holds, actions);
  const stopped = holds.some(({ reason }) => STOPPING.has(reason));
  return {
    actions,
    holds: sorted,
    nextCheckAtMs: stopped ? null : nextMoment(situation),
    slack: spare,
    explain: [
      describeState(situation),
      ...describeFaults(situation),
      ...actions.map(({ text }) => text),
      ...dry,
      ...sorted.map(({ text }) => `hold: ${text}`),
    ],
  };
}

function describeState({ view, voters, slack: spare }: Situation): string {
  const countAnswering = (ids: readonly number[]): string =>
    `${view.members.filter(({ id, answers }) => answers && ids.includes(id)).length} of ${ids.length}`;
  const now = countAnswering(voters.map(({ id }) => id));
  if (view.outgoingVoters.length > 0) {
    const before = countAnswering(view.outgoingVoters);
    return `the voters are being changed: ${before} before and ${now} after answer, and both need a quorum to finish it`;
  }
  return `${now} voters answer; quorum ${quorumSize(voters.length)}, spare voters ${spare}`;
}

/** The members that answer but do not count. */
function describeFaults({ voters, learners, readers }: Situation): string[] {
  return [...voters, ...learners, ...readers].flatMap((member) => {
    const who = describeMember(member);
    if (member.fault != null) return [`${who} ${describeFault(member.fault)}`];
    return member.answers && member.recovering ? [`${who} counts in no quorum until it has refetched its log`] : [];
  });
}

const STOPPING: ReadonlySet<HoldReason> = new Set<HoldReason>([
  'paused',
  'leadership-unconfirmed',
  'nothing-committed',
  'config-in-flight',
]);

/** Sorted; each reason once for each member, and none for members that the plan changes. */
function distinct(holds: readonly Hold[], actions: readonly Action[]): Hold[] {
  const moved = new Set(actions.filter(changesConfig).flatMap(movedBy));
  const byKey = new Map<string, Hold>();
  for (const one of holds) {
    if (one.memberId !== 0 && moved.has(one.memberId)) continue;
    const key = `${one.memberId} ${one.registrationId} ${one.reason}`;
    if (!byKey.has(key)) byKey.set(key, one);
  }
  const order = (a: Hold, b: Hold): number =>
    a.memberId - b.memberId || a.registrationId - b.registrationId || (a.reason < b.reason ? -1 : 1);
  return [...byKey.values()].sort(order);
}

function movedBy(action: Action): readonly number[] {
  if (action.type === 'promote' || action.type === 'remove') return action.memberIds;
  return action.type === 'swap' ? [action.promoteId, action.demoteId] : [];
}
