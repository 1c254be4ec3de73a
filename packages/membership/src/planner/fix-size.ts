/**
 * Maintains an `activeSize` that no operator has set. It stays `auto` until a place must be remembered for a machine: a
 * standby registers, a voter leaves, or a voter is back without its data. From then on it is a number, which rises with
 * the voters that an operator adds. Only a command lowers it: see `commands/size-change.ts`.
 *
 * If the number of replicas is known, the size follows it instead.
 */
import { describeMember } from '../view/cluster-view.js';
import { isLeaver, sizeFor } from '../view/replicas.js';
import type { Action } from './action.js';
import type { Assignment, Readiness } from './assignment.js';
import type { Hold } from './hold.js';
import { wantsOwnPlace } from './promotion.js';
import { holdMember, type Situation, takesPlaceOf } from './situation.js';
import { whyIneligible } from './standby-choice.js';
import { stamp } from './step.js';

interface WantedSize {
  readonly size: number;
  readonly why: string;
}

export const MAX_ACTIVE_SIZE = 9;

/** Undefined if the size is what the replicas allow, or if their number is unknown. */
export function planResize(situation: Situation): Action | undefined {
  const { view, policy } = situation;
  if (view.replicas == null || sizeFor(view.replicas) === policy.activeSize) return undefined;
  const size = sizeFor(view.replicas);
  const text = `set activeSize to ${size}: the replicas are scaled to ${view.replicas.count}`;
  return { type: 'fix-active-size', size, ...stamp(situation, text) };
}

export function planFixSize(
  situation: Situation,
  assignments: readonly Assignment[],
  readiness: Readiness,
): { readonly actions: readonly Action[]; readonly holds: readonly Hold[] } {
  const wanted = situation.sized ? raisedSize(situation, assignments, readiness) : firstSize(situation);
  if (wanted === undefined) return { actions: [], holds: [] };
  const { size, why } = wanted;
  if (size > MAX_ACTIVE_SIZE) {
    const text = `${why}; activeSize cannot become ${size}, set it to 1 to ${MAX_ACTIVE_SIZE}`;
    return { actions: [], holds: [holdMember({ id: 0 }, 'size', text)] };
  }
  const text = `set activeSize to ${size}: ${why}`;
  return { actions: [{ type: 'fix-active-size', size, ...stamp(situation, text) }], holds: [] };
}

function firstSize({ view, voters }: Situation): WantedSize | undefined {
  // A voter and its replacement share one place.
  const places = voters.filter((voter) => !voters.some((other) => takesPlaceOf(other, voter))).length;
  // An even number may be what is left while one voter is being replaced.
  const odd = places % 2 === 0 ? places + 1 : places;
  const count = `the number of voters is ${places}`;
  if (view.standbys.some(({ drained, untrusted }) => !drained && untrusted === undefined))
    return { size: odd, why: `standbys registered, and ${count}` };
  if (voters.some((voter) => isLeaver(view, voter))) return { size: odd, why: `a voter leaves, and ${count}` };
  if (voters.some(({ lost, answers }) => lost && !answers))
    return { size: places, why: `a voter is back without its data, and ${count}` };
  return undefined;
}

/** A learner raises the size only when it is ready. Otherwise a standby would take its place, even if it never starts. */
function raisedSize(
  situation: Situation,
  assignments: readonly Assignment[],
  readiness: Readiness,
): WantedSize | undefined {
  const { view, policy, followsCommands, staying, learners, target, excess } = situation;
  if (!followsCommands || excess > 0 || staying.length < target) return undefined;
  if (staying.length > target) return { size: staying.length, why: 'an operator has added a voter' };
  const [first, second] = learners.filter(
    (one) =>
      wantsOwnPlace(situation, one) &&
      readiness.get(one.id) === undefined &&
      assignments.every(({ learner }) => learner !== one),
  );
  if (first === undefined) return undefined;
  const why = `${describeMember(first)} was added to vote, and is ready`;
  if (target > 1) return { size: target + 1, why };
  const hasStandby =
    policy.autoPromote.size && view.standbys.some((one) => whyIneligible(situation, one) === undefined);
  return second !== undefined || hasStandby ? { size: 3, why } : undefined;
}
