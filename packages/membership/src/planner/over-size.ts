/**
 * Removes voters when there are more than `activeSize`: one after another, the worst first and the leader last. A
 * healthy one is removed only if the slack stays at what the wanted size gives. From three to one is one joint step, as
 * from one to three.
 */
import { isUndersized } from '../fitness/shortfall.js';
import { flappingUntil } from '../rules/flapping.js';
import { countsNow, cutOffFrom, toleranceOf } from '../rules/quorum.js';
import { describeMember, lagRank, type MemberView } from '../view/cluster-view.js';
import { ordinalRank } from '../view/replicas.js';
import type { Situation } from './situation.js';
import { describeSize } from './size-text.js';
import { NOTHING, type Step } from './step.js';
import { removeVoters } from './voter-removal.js';
import { ZoneSpread } from './zone-spread.js';

export function planOverSize(situation: Situation): Step {
  const { sized, excess, staying, voters, target } = situation;
  if (!sized || excess === 0) return NOTHING;
  const removable = worstFirst(
    situation,
    staying.filter(({ pinned }) => !pinned),
  );
  const [worst, second] = removable;
  if (worst === undefined) return NOTHING;
  const both = second !== undefined && target === 1 && voters.length === 3 && excess === 2 && worst.answers;
  const members: [MemberView, ...MemberView[]] = both ? [worst, second] : [worst];
  const text = `remove ${members.map(describeMember).join(' and ')}: ${describeSize(situation)}`;
  const slackFloor = toleranceOf(target);
  // Only an operator lowers the size, so `maxAutoRemovals` does not apply.
  return removeVoters(situation, { members, cause: 'over-size', automatic: false, slackFloor, text });
}

/**
 * Sorts by usefulness, the least useful first: silent, recovering, flapping, cut off from most voters, slow, added for
 * a voter that stays after all, undersized, in the zone with most voters, furthest behind, newest. The leader is last among
 * equals; among replicas, zone and ordinal come before that.
 */
export function worstFirst(situation: Situation, voters: readonly MemberView[]): MemberView[] {
  if (voters.length < 2) return [...voters];
  const { view, policy, nowMs } = situation;
  const zones = new ZoneSpread(situation);
  const wasLowered = situation.followsCommands && situation.excess > 0;
  const standsIn = ({ replaces }: MemberView): boolean => voters.some(({ id }) => id === replaces);
  const areReplicas = voters.some(({ ordinal }) => ordinal != null);
  const rank = (voter: MemberView): number[] => [
    voter.answers ? 1 : 0,
    countsNow(voter) ? 1 : 0,
    voter.answers ? 0 : (voter.track.silentSinceMs ?? 0),
    flappingUntil(voter, policy, nowMs) === null ? 1 : 0,
    -cutOffFrom(voter, situation.staying).length,
    voter.slowByMs ? 0 : 1,
    standsIn(voter) ? 0 : 1,
    // The operator has replaced a failed voter, so a former standby goes rather than the new machine.
    wasLowered && voter.origin === 'automation' ? 0 : 1,
    // Of two voters, the second was promoted to take the only vote, and removing it would repeat the move.
    situation.voters.length > 2 && isUndersized(view, voter, situation.voters) ? 0 : 1,
    ...(areReplicas ? [-zones.votersIn(voter.zone), -ordinalRank(voter)] : []),
    voter.id === view.leaderId ? 1 : 0,
    -zones.votersIn(voter.zone),
    -lagRank(view, voter),
    -voter.addedAtMs,
    -voter.id,
  ];
  return voters
    .map((voter) => ({ voter, rank: rank(voter) }))
    .sort((a, b) => compareRanks(a.rank, b.rank))
    .map(({ voter }) => voter);
}

/** Compares rank by rank; the first difference decides, and the lesser goes first. */
export function compareRanks(a: readonly number[], b: readonly number[]): number {
  for (const [place, value] of a.entries()) {
    const difference = value - (b[place] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}
