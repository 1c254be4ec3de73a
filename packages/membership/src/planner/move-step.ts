/**
 * Moves a vote by swapping the voter with a ready learner in one joint step. So the number of voters never changes, and
 * no member is removed. A leader transfers leadership first.
 */
import { paceOf } from '../rules/pace.js';
import { areConnected, toleranceWith } from '../rules/quorum.js';
import { pickTransferTarget } from '../rules/transfer-target.js';
import { describeMember, findMember, type MemberView } from '../view/cluster-view.js';
import type { Assignment, Readiness } from './assignment.js';
import type { Need } from './need.js';
import { areVotersInspected, holdMember, type Situation } from './situation.js';
import { act, hold, NOTHING, type Step, stamp } from './step.js';

/** An only voter has nobody to transfer leadership to. Its successor is promoted, and then it is over-size. */
export function isMoveBySwap({ voters }: Situation, need: Need): boolean {
  return need.movesTo !== undefined && voters.length > 1;
}

export function planMove(situation: Situation, [move]: readonly Assignment[], readiness: Readiness): Step {
  if (move?.learner === undefined || !isMoveBySwap(situation, move.need)) return NOTHING;
  const { view, voters } = situation;
  const { need, learner } = move;
  const voter = findMember(view, need.forMemberId) as MemberView;
  const who = describeMember(learner);
  const waits = (what: string): Step => hold(holdMember(voter, 'replacing', `${need.text} when ${what}`));
  if (readiness.get(learner.id) !== undefined) return waits(`${who} is ready`);
  if (paceOf(learner.track, view.electionTimeoutMs) === 'slow') return waits(`${who} stores writes in time`);
  if (!areVotersInspected(situation)) return waits('all voters have been checked');
  const after = voters.map((one) => (one === voter ? learner : one));
  if (!after.every((a) => after.every((b) => areConnected(a, b))) || toleranceWith(after) < toleranceWith(voters))
    return waits(`${who} and the other voters all reach each other`);
  if (voter.id !== view.leaderId) {
    const text = `swap: ${who} becomes a voter, since ${need.text}`;
    const ids = { promoteId: learner.id, demoteId: voter.id };
    return act({ type: 'swap', ...ids, ...stamp(situation, text) }, [learner.id, voter.id]);
  }
  const target = pickTransferTarget(view);
  if (!target.ok) return waits(`another voter can lead; ${target.text}`);
  const text = `hand over to ${describeMember(findMember(view, target.id) as MemberView)}, since ${need.text}`;
  return act({ type: 'transfer-leadership', toId: target.id, ...stamp(situation, text) }, [voter.id]);
}
