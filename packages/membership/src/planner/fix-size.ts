/**
 * While `activeSize` is `auto`, nothing tells whether a standby is needed. So the first standby that registers fixes
 * the size: at the number of voters, plus the members that the operator added to vote, started or not. An even number
 * is rounded up: it tolerates no more failures than the odd number below it, and may be what is left while one voter is
 * being replaced.
 *
 * A machine that an operator removed, or that is not trusted, does not fix the size: it is not activated.
 */
import type { Action } from './action.js';
import type { Hold } from './hold.js';
import { triggersOf } from './promotion.js';
import { holdMember, replacedBy, type Situation, takesPlaceOf } from './situation.js';
import { stamp } from './step.js';

const MAX_ACTIVE_SIZE = 9;

export function planFixSize(situation: Situation): {
  readonly actions: readonly Action[];
  readonly holds: readonly Hold[];
} {
  const { sized, view } = situation;
  const isWanted = view.standbys.some(({ drained, untrusted }) => !drained && untrusted === undefined);
  if (sized || !isWanted) return { actions: [], holds: [] };
  const voters = countPlaces(situation);
  const size = voters % 2 === 0 ? voters + 1 : voters;
  if (size > MAX_ACTIVE_SIZE) {
    const text = `standbys are registered, and activeSize is auto; it cannot be fixed at ${size}, set it to 1 to ${MAX_ACTIVE_SIZE}`;
    return { actions: [], holds: [holdMember({ id: 0 }, 'size', text)] };
  }
  const text = `set activeSize to ${size}: standbys came while it was auto, and the voters, with those that join, are ${voters}`;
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
