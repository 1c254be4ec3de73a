/**
 * Chooses the next vote to move from a healthy voter to a better machine; see `placement.ts`. One moves at a time, and
 * only while nothing needs a repair. A machine with repeated outages has to wait, and so do the standbys of its zone,
 * which have no history of their own.
 */
import { moveBackoffUntil } from '../rules/flapping.js';
import { countsNow } from '../rules/quorum.js';
import { describeMember, isAutomations, type MemberView } from '../view/cluster-view.js';
import { ordinalRank } from '../view/replicas.js';
import type { StandbyView } from '../view/standby-view.js';
import { type Assignment, type Readiness, suits } from './assignment.js';
import type { Hold } from './hold.js';
import type { Need } from './need.js';
import { compareRanks, worstFirst } from './over-size.js';
import { type Machine, Placement } from './placement.js';
import { joinsAnyway } from './promotion.js';
import { areVotersSteady, holdMember, replacedBy, type Situation } from './situation.js';
import { whyIneligible } from './standby-choice.js';

/** A machine that failed to become a voter this often is not tried again for a mere improvement. */
const MAX_FAILED_ACTIVATIONS = 3;

const ANY_PLACE: Need = { purpose: 'size', forMemberId: 0, due: true, dueAtMs: null, text: '' };

export interface MovePlan {
  /** At most one. */
  readonly assignments: readonly Assignment[];
  /** For the learners that would get a vote but for their outages. */
  readonly holds: readonly Hold[];
}

export const NO_MOVE: MovePlan = { assignments: [], holds: [] };

export function chooseMove(situation: Situation, readiness: Readiness): MovePlan {
  if (!mayMove(situation)) return NO_MOVE;
  const { voters, learners, nowMs } = situation;
  const places = worstFirst(situation, voters)
    .filter(({ pinned }) => !pinned)
    .map((voter) => new Placement(situation, voter));
  const unsteady = learners.filter((learner) => moveBackoffUntil(learner, nowMs) !== null);
  const holds = unsteady
    .filter((learner) => places.some((place) => place.gainOn(learner) !== undefined))
    .map((learner) => {
      const text = `${describeMember(learner)} has had repeated outages; no vote moves to it or to a standby of its zone yet`;
      return holdMember(learner, 'flapping', text, moveBackoffUntil(learner, nowMs));
    });
  const available = learners.filter((learner) => !unsteady.includes(learner) && isAvailable(situation, learner));
  const standbys = standbysToTry(situation, unsteady);
  for (const place of places) {
    const learner = bestFor(place, available, ({ id }) => [Number(readiness.get(id) !== undefined)]);
    const machine = learner ?? bestStandbyFor(situation, place, standbys);
    if (machine !== undefined) return { assignments: [{ need: needOf(place, machine), learner }], holds };
  }
  return { assignments: [], holds };
}

function mayMove(situation: Situation): boolean {
  const { view, policy, voters, learners, leaving, excess } = situation;
  const isChanging = leaving.length > 0 || excess > 0 || learners.some((one) => replacedBy(situation, one));
  const isWell = voters.every(countsNow) && areVotersSteady(situation);
  return policy.autoPromote.size && isWell && !isChanging && (voters.length > 1 || view.replicas != null);
}

function isAvailable(situation: Situation, learner: MemberView): boolean {
  return !joinsAnyway(situation, learner) && suits(situation, learner, ANY_PLACE);
}

function standbysToTry({ view, sized, learners }: Situation, unsteady: readonly MemberView[]): StandbyView[] {
  // A fault that keeps machines from starting must not use up all standbys.
  if (!sized || learners.some((learner) => isAutomations(learner) && !learner.started)) return [];
  const unsteadyZones = new Set(unsteady.flatMap(({ zone }) => zone || []));
  return view.standbys.filter((one) => one.failedActivations < MAX_FAILED_ACTIVATIONS && !unsteadyZones.has(one.zone));
}

function bestStandbyFor(situation: Situation, place: Placement, all: readonly StandbyView[]): StandbyView | undefined {
  const eligible = all.filter((one) => place.gainOn(one) !== undefined && whyIneligible(situation, one) === undefined);
  return bestFor(place, eligible, (one) => [Number(one.reservation === null), one.failedActivations]);
}

/** `preference` decides among machines whose zones are equally good; lower is better. */
function bestFor<T extends Machine>(
  place: Placement,
  machines: readonly T[],
  preference: (machine: T) => number[],
): T | undefined {
  const idOf = (machine: Machine): number => ('id' in machine ? machine.id : machine.registrationId);
  return machines
    .filter((one) => place.gainOn(one) !== undefined)
    .map((one) => ({ one, rank: [place.sharingWith(one), ...preference(one), ordinalRank(one), idOf(one)] }))
    .sort((a, b) => compareRanks(a.rank, b.rank))
    .find(({ one }) => place.fits(one))?.one;
}

function needOf(place: Placement, to: Machine): Need {
  const text = `the vote of ${describeMember(place.voter)} moves to ${place.gainOn(to)}`;
  return { ...ANY_PLACE, forMemberId: place.voter.id, text, movesTo: to };
}
