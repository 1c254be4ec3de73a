/**
 * Removes learners and readers: drained, leaving or replaced ones; the automation's own that made no progress or are no longer
 * needed; and, after an alarm, an operator's that never started or was silent for `removeDelayMs`. The quorum is not
 * affected.
 */
import { isUndersized, shortfallRank } from '../fitness/shortfall.js';
import { verdictOf } from '../fitness/verdict.js';
import { formatAge, formatDuration } from '../policy/duration.js';
import { describeDownTime, fallsBehind, hasNeverStarted, removalDueAt, stallDueAt } from '../rules/down-time.js';
import { flappingUntil } from '../rules/flapping.js';
import { describeMember, isAutomations, MemberRole, type MemberView } from '../view/cluster-view.js';
import { describeLoss, isLost } from '../view/fault.js';
import { isLeaver } from '../view/replicas.js';
import type { RemovalCause } from './action.js';
import { type Assignment, countLearners, isHopeful } from './assignment.js';
import type { Hold } from './hold.js';
import { describeLeave } from './leave.js';
import { whyUnfit } from './promotion.js';
import {
  areVotersInspected,
  areVotersSteady,
  holdMember,
  replacedBy,
  type Situation,
  takesPlaceOf,
} from './situation.js';
import { keepsLearners } from './spare-learners.js';
import { whyIneligible } from './standby-choice.js';
import { act, firstOf, hold, NOTHING, type Step, stamp } from './step.js';
import { holdWindow, isLossLimited } from './voter-removal.js';

/** `postponed` holds the learners that a vote moves to later. As standbys they would lose their history of outages. */
export function planLearnerRemoval(
  situation: Situation,
  assignments: readonly Assignment[],
  postponed: readonly Hold[],
): Step {
  const all = [...situation.learners, ...situation.readers].sort((a, b) => a.id - b.id);
  const isPostponed = ({ id }: MemberView): boolean => postponed.some(({ memberId }) => memberId === id);
  return firstOf(all.map((member) => planOne(situation, assignments, member, isPostponed(member))));
}

function planOne(
  situation: Situation,
  assignments: readonly Assignment[],
  member: MemberView,
  isPostponed: boolean,
): Step {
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
  const isKept = (isPostponed || isSpare(situation, member)) && !isInTheWay(situation, assignments, member);
  return isOwn && !isKept ? planOwn(situation, assignments, member) : planOperators(situation, member);
}

/**
 * Whether the learner was swapped out, or activated for a move. No other learner of the automation has a trigger of its
 * own.
 */
function isFromSwapOrMove({ triggers }: MemberView): boolean {
  return triggers.join === false;
}

/**
 * Where votes move, such a learner stays, as an initial member would. Its removal would count against the limit that
 * repairs need, and may shut its process down.
 */
function isSpare(situation: Situation, member: MemberView): boolean {
  const { view, policy, voters } = situation;
  if (!isFromSwapOrMove(member) || !member.started || member.ordinal != null) return false;
  if (isSuperseded(situation, member)) return false;
  const hasZones = policy.spreadBy !== 'none' && view.members.some(({ zone }) => zone !== '');
  // A vote may move back to it, and only its history of outages can prevent that.
  if (hasZones || voters.some((voter) => isUndersized(view, voter, voters))) return true;
  const isWeaker = shortfallRank(view, member) > 0 || whyUnfit(view, member) !== undefined;
  return member.answers && (member.inspection === null || isWeaker);
}

/**
 * Whether the learner is down, and enough learners to fill every place have gone down since. The loss of a zone leaves
 * fewer.
 */
function isSuperseded({ learners, voters }: Situation, { track: { quietSinceMs } }: MemberView): boolean {
  if (quietSinceMs === null) return false;
  const later = learners.filter(
    (one) => isFromSwapOrMove(one) && (one.track.quietSinceMs ?? quietSinceMs) > quietSinceMs,
  );
  return later.length >= voters.length;
}

/**
 * A learner that is down is exempt from the limit, unless that is 0: each failover leaves one behind. A reader is not,
 * since only an operator can add it again.
 */
function isLimited({ policy }: Situation, { answers, role }: MemberView): boolean {
  return answers || role === MemberRole.Reader || policy.maxAutoRemovals === 0;
}

/** Whether the learner cannot vote, and a standby waits for its place among the learners. */
function isInTheWay(situation: Situation, assignments: readonly Assignment[], member: MemberView): boolean {
  const isUsable = isHopeful(situation, member) && whyUnfit(situation.view, member) === undefined;
  return member.answers && !isUsable && blocksStandby(situation, assignments);
}

/** Whether the member is a replica that should become a standby again, even if it was an initial member. */
function isReturnedReplica({ ordinal, promotion, role, answers }: MemberView): boolean {
  return ordinal != null && role === MemberRole.Learner && promotion === 'auto' && answers;
}

function planOwn(situation: Situation, assignments: readonly Assignment[], member: MemberView): Step {
  const { policy, nowMs } = situation;
  const who = describeMember(member);
  const counts = isLimited(situation, member);
  const stallMs = stallDueAt(member, policy);
  // A learner that stores entries catches up when the writes ease. That is better than having none.
  const isBehind = fallsBehind(member, policy, nowMs);
  if (nowMs >= stallMs && (!isBehind || hasReadyStandby(situation))) {
    const since = formatAge(nowMs - stallMs + policy.learnerStallMs);
    if (hasNeverStarted(member)) {
      return remove(situation, member, 'never-started', counts, `remove ${who}: it has not started for ${since}`);
    }
    const why = isBehind ? `it has come no closer to the leader for ${since}` : `it has made no progress for ${since}`;
    return remove(situation, member, 'stalled', counts, `remove ${who}: ${why}`);
  }
  const isAwaitedForMove = isFromSwapOrMove(member) && !member.started;
  const isUnneeded = !isAwaitedForMove && !isCopyingLog(member) && hasNoPlace(situation, assignments, member);
  if (isUnneeded && areVotersSteady(situation) && areVotersInspected(situation)) {
    // The cause is not `surplus`: if it never voted, its activation has failed. A replica is expected back.
    if (member.ordinal == null && !member.answers && !isHopeful(situation, member)) {
      const text = `remove ${who}: it ${describeDownTime(member, nowMs)}, and no voter is missing`;
      return remove(situation, member, 'stalled', counts, text);
    }
    // A learner that was activated for a repair and never voted only undoes its activation.
    const isCounted = isFromSwapOrMove(member) && !isReturnedReplica(member);
    return remove(situation, member, 'surplus', isCounted, `remove ${who}: no voter is missing any more`);
  }
  const unfit = whyUnfit(situation.view, member);
  if (unfit !== undefined && blocksStandby(situation, assignments))
    return remove(situation, member, 'stalled', counts, `remove ${who}: it is not eligible to vote: ${unfit}`);
  if (isBehind) {
    return hold(
      holdMember(member, 'no-standby', `${who} falls behind, and stays since no standby could take its place`),
    );
  }
  if (member.answers) return isUnneeded && !areVotersSteady(situation) ? holdUntilSteady(situation, member) : NOTHING;
  const limit = formatDuration(policy.learnerStallMs);
  const text = `${who} ${describeDownTime(member, nowMs)}; after ${limit} without progress, it is removed`;
  return hold(holdMember(member, 'silent-delay', text, stallMs));
}

/**
 * Half of a log does not show its machine that it was only a learner. So after a removal, the machine would report that
 * data as possibly missing from the cluster. Half of a snapshot is discarded.
 */
function isCopyingLog({ answers, started, match }: MemberView): boolean {
  return answers && !started && match > 0;
}

function holdUntilSteady({ policy }: Situation, member: MemberView): Step {
  const time = formatDuration(policy.stabilizationTimeMs);
  const text = `${describeMember(member)} is kept until every voter has answered for ${time}`;
  return hold(holdMember(member, 'spare', text));
}

function hasReadyStandby(situation: Situation): boolean {
  return situation.view.standbys.some((one) => one.connected && whyIneligible(situation, one) === undefined);
}

/** A standby that was found fit is needed for a repair, and only `maxLearners` keeps it from being activated. */
function blocksStandby(situation: Situation, assignments: readonly Assignment[]): boolean {
  const { view, policy } = situation;
  return (
    countLearners(situation) >= policy.maxLearners &&
    assignments.some(({ need, learner }) => need.due && need.movesTo === undefined && learner === undefined) &&
    view.standbys.some((standby) => standby.reservation !== null && verdictOf(view, standby).state === 'fit')
  );
}

/**
 * No voter is missing, so the learner is surplus once the voters are steady. A learner that keeps falling silent is not:
 * its machine would register again, and its past would be unknown.
 */
function hasNoPlace(situation: Situation, assignments: readonly Assignment[], member: MemberView): boolean {
  if (keepsLearners(situation)) return false;
  const { sized, staying, leaving, policy, nowMs } = situation;
  const isUnassigned = assignments.every(({ need }) => need.movesTo !== undefined && need.movesTo !== member);
  const placesFilled = staying.length > 0 && leaving.length === 0 && isUnassigned;
  const needed = replacedBy(situation, member) !== undefined || flappingUntil(member, policy, nowMs) !== null;
  return sized && placesFilled && !needed;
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
  return remove(situation, member, cause, isLimited(situation, member), `remove ${who}: it ${silence}`);
}

function remove(situation: Situation, member: MemberView, cause: RemovalCause, automatic: boolean, text: string): Step {
  const held = automatic ? holdWindow(situation, [member]) : undefined;
  if (held !== undefined) return hold(held);
  const memberIds = [member.id];
  return act({ type: 'remove', memberIds, cause, automatic, ...stamp(situation, text) }, memberIds);
}
