/**
 * While `activeSize` is `auto`, nothing tells whether a standby is needed. So the first standby that registers fixes
 * the size: at the number of voters, plus the members that the operator added to vote, started or not. An even number
 * is rounded up: it tolerates no more failures than the odd number below it, and may be what is left while one voter is
 * being replaced. A voter that leaves fixes the size too, so that its place is still there when its machine returns.
 *
 * A machine that an operator removed, or that is not trusted, does not fix the size: it is not activated.
 *
 * If the number of replicas is known, the size follows it instead.
 */
import { isLeaver, sizeFor } from '../view/replicas.js';
import type { Action } from './action.js';
import type { Hold } from './hold.js';
import { triggersOf } from './promotion.js';
import { holdMember, replacedBy, type Situation, takesPlaceOf } from './situation.js';
import { stamp } from './step.js';

const MAX_ACTIVE_SIZE = 9;

/** Undefined if the size is what the replicas allow, or if their number is unknown. */
export function planResize(situation: Situation): Action | undefined {
  const { view, policy } = situation;
  if (view.replicas == null || sizeFor(view.replicas) === policy.activeSize) return undefined;
  const size = sizeFor(view.replicas);
  const text = `set activeSize to ${size}: the replicas are scaled to ${view.replicas.count}`;
  return { type: 'fix-active-size', size, ...stamp(situation, text) };
}

export function planFixSize(situation: Situation): {
  readonly actions: readonly Action[];
  readonly holds: readonly Hold[];
} {
  const { sized, view } = situation;
  const hasStandbys = view.standbys.some(({ drained, untrusted }) => !drained && untrusted === undefined);
  if (sized || !(hasStandbys || situation.voters.some((voter) => isLeaver(view, voter))))
    return { actions: [], holds: [] };
  const voters = countPlaces(situation);
  const size = voters % 2 === 0 ? voters + 1 : voters;
  const why = hasStandbys ? 'standbys registered' : 'a voter leaves';
  if (size > MAX_ACTIVE_SIZE) {
    const text = `${why}, and activeSize is auto; it cannot be fixed at ${size}, set it to 1 to ${MAX_ACTIVE_SIZE}`;
    return { actions: [], holds: [holdMember({ id: 0 }, 'size', text)] };
  }
  const text = `set activeSize to ${size}: ${why} while it was auto; the number of voters, joining ones included, is ${voters}`;
  return { actions: [{ type: 'fix-active-size', size, ...stamp(situation, text) }], holds: [] };
}

/** A voter and its replacement share one place. */
function countPlaces(situation: Situation): number {
  const { voters, learners, policy } = situation;
  const kept = voters.filter((voter) => !voters.some((other) => takesPlaceOf(other, voter)));
  const joining = learners.filter(
    (learner) => triggersOf(learner, policy).join && !learner.draining && replacedBy(situation, learner) === undefined,
  );
  return kept.length + joining.length;
}
