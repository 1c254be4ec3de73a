/**
 * Removes learners and readers: drained, leaving or replaced ones; the automation's own that made no progress or are no longer
 * needed; and, after an alarm, an operator's that never started or was silent for `removeDelayMs`. The quorum is not
 * affected.
 */
import { verdictOf } from '../fitness/verdict.js';
import { formatAge, formatDuration } from '../policy/duration.js';
import { describeDownTime, removalDueAt, stallDueAt } from '../rules/down-time.js';
import { flappingUntil } from '../rules/flapping.js';
import { describeMember, isAutomations, MemberRole, type MemberView } from '../view/cluster-view.js';
import { describeLoss, isLost } from '../view/fault.js';
import { isLeaver } from '../view/replicas.js';
import type { RemovalCause } from './action.js';
import { type Assignment, countLearners } from './assignment.js';
import { describeLeave } from './leave.js';
import { whyUnfit } from './promotion.js';
import { areVotersSteady, holdMember, replacedBy, type Situation, takesPlaceOf } from './situation.js';
import { act, firstOf, hold, NOTHING, type Step, stamp } from './step.js';
import { holdWindow, isLossLimited } from './voter-removal.js';

export function planLearnerRemoval(situation: Situation, assignments: readonly Assignment[]): Step {
  const all = [...situation.learners, ...situation.readers].sort((a, b) => a.id - b.id);
  return firstOf(all.map((member) => planOne(situation, assignments, member)));
}

function planOne(situation: Situation, assignments: readonly Assignment[], member: MemberView): Step {
  const who = describeMember(member);
  if (isLeaver(situation.view, member)) {
    return remove(situation, member, 'left', false, `remove ${who}: ${describeLeave(situation, member)}`);
  }
  if (member.draining) return remove(situation, member, 'drained', false, `remove ${who}: it is drained`);
  const successor = situation.voters.find((voter) => takesPlaceOf(voter, member));
  if (successor !== undefined) {
    const text = `remove ${who}: ${describeMember(successor)} votes in its place`;
    return remove(situation, member, 'replaced', false, text);
  }
  if (isLost(member) && !member.answers && situation.sized) {
    return remove(situation, member, 'lost', isLossLimited(situation), `remove ${who}: ${describeLoss(member, 'it')}`);
  }
  const isOwn = isAutomations(member) || isReturnedReplica(member);
  return isOwn ? planOwn(situation, assignments, member) : planOperators(situation, member);
}

/** A replica that does not vote stands by, also if it founded the cluster and was swapped out. */
function isReturnedReplica({ ordinal, promotion, role, answers }: MemberView): boolean {
  return ordinal != null && role === MemberRole.Learner && promotion === 'auto' && answers;
}

function planOwn(situation: Situation, assignments: readonly Assignment[], member: MemberView): Step {
  const { policy, nowMs } = situation;
  const who = describeMember(member);
  const stallMs = stallDueAt(member, policy);
  if (nowMs >= stallMs) {
    const since = formatAge(nowMs - stallMs + policy.learnerStallMs);
    if (!member.started) {
      return remove(situation, member, 'never-started', true, `remove ${who}: it has not started for ${since}`);
    }
    return remove(situation, member, 'stalled', true, `remove ${who}: it has made no progress for ${since}`);
  }
  if (isSurplus(situation, assignments, member)) {
    return remove(
      situation,
      member,
      'surplus',
      !isReturnedReplica(member),
      `remove ${who}: no voter is missing any more`,
    );
  }
  const unfit = whyUnfit(situation.view, member);
  if (unfit !== undefined && blocksStandby(situation, assignments))
    return remove(situation, member, 'stalled', true, `remove ${who}: it is unfit to vote: ${unfit}`);
  if (member.answers) return NOTHING;
  const limit = formatDuration(policy.learnerStallMs);
  const text = `${who} ${describeDownTime(member, nowMs)}; after ${limit} without progress, it is removed`;
  return hold(holdMember(member, 'silent-delay', text, stallMs));
}

/** A standby that was found fit is needed, and only `maxLearners` keeps it from being activated. */
function blocksStandby(situation: Situation, assignments: readonly Assignment[]): boolean {
  const { view, policy } = situation;
  return (
    countLearners(situation) >= policy.maxLearners &&
    assignments.some(({ need, learner }) => need.due && learner === undefined) &&
    view.standbys.some((standby) => standby.reservation !== null && verdictOf(view, standby).state === 'fit')
  );
}

/**
 * No voter is missing, and none is likely to be soon. A learner that keeps falling silent is not surplus: its machine
 * would register again, and its past would be unknown.
 */
function isSurplus(situation: Situation, assignments: readonly Assignment[], member: MemberView): boolean {
  const { sized, staying, leaving, policy, nowMs } = situation;
  const placesFilled = staying.length > 0 && leaving.length === 0 && assignments.length === 0;
  const needed = replacedBy(situation, member) !== undefined || flappingUntil(member, policy, nowMs) !== null;
  return sized && areVotersSteady(situation) && placesFilled && !needed;
}

function planOperators(situation: Situation, member: MemberView): Step {
  const { policy, nowMs, view, sized } = situation;
  if (member.answers) return NOTHING;
  const who = describeMember(member);
  const silence = describeDownTime(member, nowMs);
  if (!sized) {
    const why = isLost(member) ? describeLoss(member, who) : `${who} ${silence}`;
    return hold(holdMember(member, 'size', `${why}; while activeSize is auto, only a command removes it`));
  }
  const dueAtMs = removalDueAt(member, policy);
  if (dueAtMs === null || nowMs < dueAtMs) {
    const text = `${who} ${silence}; after ${formatDuration(policy.removeDelayMs)}, it is removed`;
    return hold(holdMember(member, 'silent-delay', text, dueAtMs));
  }
  // The alarm comes first, so that an operator can act before the removal.
  if (!view.alarms.some(({ memberId }) => memberId === member.id)) {
    return hold(holdMember(member, 'silent-delay', `${who} ${silence}; it is removed next, after an alarm`));
  }
  const cause = member.started ? 'silent' : 'never-started';
  return remove(situation, member, cause, true, `remove ${who}: it ${silence}`);
}

function remove(situation: Situation, member: MemberView, cause: RemovalCause, automatic: boolean, text: string): Step {
  const held = automatic ? holdWindow(situation, [member]) : undefined;
  if (held !== undefined) return hold(held);
  const memberIds = [member.id];
  return act({ type: 'remove', memberIds, cause, automatic, ...stamp(situation, text) }, memberIds);
}
