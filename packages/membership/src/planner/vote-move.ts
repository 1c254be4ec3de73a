/**
 * Among numbered replicas, votes move to where they are safest: over zones first, then to low ordinals, so that most
 * scale-downs have no vote to move. One moves at a time, and only while all is well. The better machine is promoted as
 * a further voter, and then the worst is over-size. Each move improves the spread or lowers an ordinal, so they end.
 */
import { countsNow } from '../rules/quorum.js';
import { describeMember, type MemberView } from '../view/cluster-view.js';
import { ordinalRank } from '../view/replicas.js';
import type { StandbyView } from '../view/standby-view.js';
import { assignLearners, type Readiness } from './assignment.js';
import type { Need } from './need.js';
import { compareRanks, worstFirst } from './over-size.js';
import { areVotersSteady, type Situation } from './situation.js';
import { bestStandby, whyIneligible } from './standby-choice.js';
import { ZoneSpread } from './zone-spread.js';

/** A machine that failed to become a voter this often is not tried again for a mere improvement. */
const MAX_FAILED_ACTIVATIONS = 3;

/** At most one. */
export function moveNeeds(situation: Situation, readiness: Readiness): Need[] {
  const { view, policy, voters, leaving, target } = situation;
  const isWell = leaving.length === 0 && voters.length === target && voters.every(countsNow);
  if (view.replicas == null || !policy.autoPromote.size || !isWell || !areVotersSteady(situation)) return [];
  const movable = voters.filter(({ ordinal, pinned }) => ordinal != null && !pinned);
  const needs = worstFirst(situation, movable).map((voter) => moveNeed(situation, voter, readiness));
  return needs.filter((need) => need !== undefined).slice(0, 1);
}

function moveNeed(situation: Situation, voter: MemberView, readiness: Readiness): Need | undefined {
  const text = `the vote of ${describeMember(voter)} moves to an emptier zone or a lower ordinal`;
  const need: Need = { purpose: 'size', forMemberId: voter.id, due: true, dueAtMs: null, text };
  const zones = new ZoneSpread(situation, [need]);
  const rank = (machine: MemberView | StandbyView): number[] => [zones.votersIn(machine.zone), ordinalRank(machine)];
  const isBetter = (machine: MemberView | StandbyView): boolean => compareRanks(rank(machine), rank(voter)) < 0;
  // The machine that the planner would choose for this place must be the better one.
  const learner = assignLearners(situation, [need], readiness)[0]?.learner;
  // The ordinal of a learner may be unknown until it has started.
  if (learner !== undefined)
    return isBetter(learner) || (!learner.started && learner.ordinal == null) ? need : undefined;
  const eligible = situation.view.standbys.filter((standby) => whyIneligible(situation, standby) === undefined);
  const standby = bestStandby(eligible, zones);
  const isWorthIt = standby !== undefined && standby.failedActivations < MAX_FAILED_ACTIVATIONS && isBetter(standby);
  return isWorthIt ? need : undefined;
}
