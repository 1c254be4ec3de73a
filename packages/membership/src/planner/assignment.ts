/**
 * Assigns learners to needs: each learner to at most one, in the order of the needs. A learner that is ready comes
 * before one that is still catching up. A learner that makes no progress or has fallen silent is not assigned.
 */

import { shortfallRank } from '../fitness/shortfall.js';
import { stallDueAt, waitedForUntil } from '../rules/down-time.js';
import { flappingUntil } from '../rules/flapping.js';
import { paceDueAt, paceOf } from '../rules/pace.js';
import { lagRank, type MemberView } from '../view/cluster-view.js';
import { isLost } from '../view/fault.js';
import { isLeaver, ordinalRank } from '../view/replicas.js';
import type { Hold } from './hold.js';
import type { Need } from './need.js';
import { compareRanks } from './over-size.js';
import { holdLearner, joinsAnyway, triggersOf, wantsOwnPlace, whyUnfit } from './promotion.js';
import { replacedBy, type Situation } from './situation.js';
import { ZoneSpread } from './zone-spread.js';

/** For each learner, why it could not be promoted now; undefined if it could. */
export type Readiness = ReadonlyMap<number, Hold | undefined>;

export interface Assignment {
  readonly need: Need;
  /** Undefined while no learner is assigned. */
  readonly learner: MemberView | undefined;
}

export function readinessOf(situation: Situation): Readiness {
  return new Map(situation.learners.map((learner) => [learner.id, holdLearner(situation, learner)]));
}

export function assignLearners(situation: Situation, needs: readonly Need[], readiness: Readiness): Assignment[] {
  const taken = new Set<number>();
  const zones = new ZoneSpread(situation, needs);
  return needs.map((need) => {
    const learner = situation.learners
      .filter((candidate) => !taken.has(candidate.id) && suits(situation, candidate, need))
      .map((candidate) => ({ candidate, rank: rankFor(situation, candidate, need, readiness, zones) }))
      .sort((a, b) => compareRanks(a.rank, b.rank))[0]?.candidate;
    if (learner !== undefined) {
      taken.add(learner.id);
      zones.fill(learner.zone);
    }
    return { need, learner };
  });
}

export function suits(situation: Situation, learner: MemberView, need: Need): boolean {
  if (learner.draining || whyUnfit(situation.view, learner) !== undefined) return false;
  if (lacksPace(situation, learner, need) && situation.nowMs >= paceDueAt(learner.track, situation.policy))
    return false;
  // A learner that an operator added for one place is used for no other. The automation's own go to the most urgent
  // need.
  const old = learner.origin === 'operator' ? replacedBy(situation, learner) : undefined;
  if (old !== undefined) return old.id === need.forMemberId && isHopeful(situation, learner);
  const triggers = triggersOf(learner, situation.policy);
  const fits = need.purpose === 'failover' ? triggers.failover : triggers.size || triggers.join;
  return fits && (isHopeful(situation, learner) || isKeptFor(situation, learner, need));
}

/**
 * Whether a free place is kept for a learner that an operator added to vote, and is about to start. If another machine
 * took the place, that learner would end as one voter more. A failover and a voter that leaves cannot wait so long.
 */
function isKeptFor(situation: Situation, learner: MemberView, { purpose }: Need): boolean {
  const { view, policy, nowMs, leaving } = situation;
  if (purpose === 'failover' || leaving.some((voter) => isLeaver(view, voter))) return false;
  const isComing = learner.started ? isHopeful(situation, learner) : nowMs < stallDueAt(learner, policy);
  return isComing && joinsAnyway(situation, learner);
}

/** Whether the need asks for a fast learner, and this one has not proved to be one. */
export function lacksPace({ view }: Situation, { track }: MemberView, need: Need): boolean {
  return need.wantsFast === true && paceOf(track, view.electionTimeoutMs) !== 'fast';
}

/** Whether the learner answers, or may soon: it was just added, or it makes progress. */
export function isHopeful({ view, policy, nowMs }: Situation, learner: MemberView): boolean {
  const isWaitedFor = nowMs < waitedForUntil(learner, policy, view.electionTimeoutMs);
  return isWaitedFor && !isLost(learner) && flappingUntil(learner, policy, nowMs) === null;
}

/** How many learners get a copy of the log from the leader, now or soon. `maxLearners` limits this number. */
export function countLearners(situation: Situation): number {
  return situation.learners.filter((learner) => learner.answers || isHopeful(situation, learner)).length;
}

function rankFor(
  situation: Situation,
  learner: MemberView,
  need: Need,
  readiness: Readiness,
  zones: ZoneSpread,
): number[] {
  const { view } = situation;
  return [
    learner.replaces !== 0 && learner.replaces === need.forMemberId ? 0 : 1,
    isKeptFor(situation, learner, need) ? 0 : 1,
    readiness.get(learner.id) === undefined && !lacksPace(situation, learner, need) ? 0 : 1,
    // An operator raises the size for a learner that waits to vote, not for a spare.
    joinsAnyway(situation, learner) || (need.purpose === 'size' && wantsOwnPlace(situation, learner)) ? 0 : 1,
    shortfallRank(view, learner),
    // A failover learner can do nothing else, so it goes first and the others stay free.
    learner.promotion === 'failover' ? 0 : 1,
    zones.votersIn(learner.zone),
    ordinalRank(learner),
    lagRank(view, learner),
    learner.addedAtMs,
    learner.id,
  ];
}
