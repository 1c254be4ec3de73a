/**
 * Chooses which of the ready learners become voters now: those that fill a need, those that replace a voter by an
 * operator's command, and, while `activeSize` is `auto`, those that were added to vote. They are promoted one at a
 * time, but from one voter to three in one joint step: the cluster never stays at two voters, which stop when either
 * fails.
 */

import { describeMember, lagOf, type MemberView } from '../view/cluster-view.js';
import { countedEntries } from '../view/counted.js';
import type { Assignment, Readiness } from './assignment.js';
import type { Hold } from './hold.js';
import { isMoveBySwap } from './move-step.js';
import { isJoining, joinsAnyway, triggersOf } from './promotion.js';
import { holdMember, replacedBy, type Situation } from './situation.js';
import { describeSize } from './size-text.js';
import { act, type Step, stamp } from './step.js';

export function planPromotion(situation: Situation, assignments: readonly Assignment[], readiness: Readiness): Step {
  const holds: Hold[] = [];
  const ready: MemberView[] = [];
  for (const learner of situation.learners) {
    const notReady = learner.draining ? undefined : (holdManual(situation, learner) ?? readiness.get(learner.id));
    if (notReady !== undefined) holds.push(notReady);
    else if (!learner.draining) ready.push(learner);
  }
  const wanted = inOrder(situation, assignments, ready);
  for (const learner of ready) {
    if (!wanted.includes(learner)) holds.push(...holdUnwanted(situation, assignments, learner));
  }
  const chosen = wanted.slice(0, stepSize(situation, wanted));
  for (const learner of wanted.slice(chosen.length)) {
    const who = describeMember(learner);
    holds.push(
      chosen.length > 0
        ? holdMember(learner, 'next', `${who} is ready, and waits for the change that goes first`)
        : holdAlone(learner),
    );
  }
  if (chosen.length === 0) return { candidate: null, holds };
  const ids = chosen.map(({ id }) => id).sort((a, b) => a - b);
  const who = chosen.map(
    (learner) => `${describeMember(learner)}, ${countedEntries(lagOf(situation.view, learner))} behind`,
  );
  return act({ type: 'promote', memberIds: ids, ...stamp(situation, `promote ${who.join(' and ')}`) }, ids, holds);
}

function holdAlone(learner: MemberView): Hold {
  const text = `${describeMember(learner)} is ready, and waits for a second learner: two voters stop when either fails`;
  return holdMember(learner, 'two-voters', text);
}

function holdManual(situation: Situation, learner: MemberView): Hold | undefined {
  const { join, size, failover } = triggersOf(learner, situation.policy);
  if (join || size || failover || replacedBy(situation, learner) !== undefined) return undefined;
  const who = describeMember(learner);
  if (learner.promotion === 'manual') return holdMember(learner, 'manual', `${who} is promoted by command only`);
  return holdMember(learner, 'trigger-off', `${who} is not promoted automatically: all of its triggers are off`);
}

/** Learners that may become voters now, in order. */
function inOrder(situation: Situation, assignments: readonly Assignment[], ready: readonly MemberView[]): MemberView[] {
  const { view, sized } = situation;
  const posted = assignments
    .filter(({ need }) => need.purpose !== 'failover' && !isMoveBySwap(situation, need))
    .flatMap(({ learner }) => (learner !== undefined && ready.includes(learner) ? [learner] : []));
  const busy = new Set(assignments.map(({ learner }) => learner?.id));
  const byLag = (a: MemberView, b: MemberView): number => lagOf(view, a) - lagOf(view, b) || a.id - b.id;
  const others = ready.filter(({ id }) => !busy.has(id));
  const replacing = others.filter((learner) => replacedBy(situation, learner) !== undefined).sort(byLag);
  const joining = others.filter((learner) => !sized && isJoining(situation, learner)).sort(byLag);
  return [...posted, ...replacing, ...joining];
}

/** How many of them are promoted in one step: 0, 1 or 2. */
function stepSize(situation: Situation, [first, second]: readonly MemberView[]): number {
  const { view, voters, staying, target, sized } = situation;
  if (first === undefined) return 0;
  // Two voters are allowed if `activeSize` is 2, or if one of them is about to leave.
  const movesOnlyVote = view.replicas != null && target === 1;
  const oneLeaves = staying.length === 0 || movesOnlyVote || replacedBy(situation, first) !== undefined;
  const mayMakeTwo = (sized && target === 2) || oneLeaves;
  if (voters.length > 1 || mayMakeTwo) return 1;
  return second === undefined ? 0 : 2;
}

function holdUnwanted(situation: Situation, assignments: readonly Assignment[], learner: MemberView): Hold[] {
  const { policy } = situation;
  const who = describeMember(learner);
  const assignment = assignments.find((candidate) => candidate.learner?.id === learner.id);
  if (assignment !== undefined) {
    const { dueAtMs, text, movesTo } = assignment.need;
    return [holdMember(learner, movesTo ? 'next' : 'suspect', `${who} is ready to take a place: ${text}`, dueAtMs)];
  }
  if (situation.voters.length === 1 && joinsAnyway(situation, learner)) return [holdAlone(learner)];
  const { join, size, failover } = triggersOf(learner, policy);
  if (failover && !join && !size)
    return [holdMember(learner, 'spare', `${who} is ready, and kept for a voter that becomes unreachable`)];
  return [holdMember(learner, 'size', `${who} is ready; no voter is missing: ${describeSize(situation)}`)];
}
