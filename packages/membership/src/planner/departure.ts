/**
 * Removes voters that an operator wants gone: drained ones, and those whose replacement already votes. A live voter's
 * replacement is promoted first, then the voter is removed; if it leads, it transfers leadership before that. It stays
 * while its place can still be filled. `leave.ts` has the rules for a voter whose machine is about to stop.
 */
import { countsNow } from '../rules/quorum.js';
import { describeMember, MemberRole, type MemberView } from '../view/cluster-view.js';
import { isLeaver } from '../view/replicas.js';
import { type Assignment, isHopeful } from './assignment.js';
import { planLeave } from './leave.js';
import { compareRanks, worstFirst } from './over-size.js';
import { holdMember, type Situation, takesPlaceOf } from './situation.js';
import { firstOf, hold, type Step } from './step.js';
import { leastSlackFor, removeVoters } from './voter-removal.js';

/** `awaited`: the voters whose places a standby is reserved for or is about to take. */
export function planDeparture(
  situation: Situation,
  assignments: readonly Assignment[],
  awaited: ReadonlySet<number>,
): Step {
  const { view, leaving, staying, voters, target, sized, excess } = situation;
  const order = (voter: MemberView): number[] => [
    voter.id === view.leaderId ? 1 : 0,
    countsNow(voter) ? 1 : 0,
    voter.id,
  ];
  const ordered = [...leaving].sort((a, b) => compareRanks(order(a), order(b)));
  const single = firstOf(
    ordered.map((voter) => (isLeaver(view, voter) ? planLeave : depart)(situation, voter, assignments, awaited)),
  );
  const [first, second = excess > 0 ? worstFirst(situation, staying)[0] : undefined] = ordered;
  const downToOne = sized && target === 1 && voters.length === 3 && first !== undefined && second !== undefined;
  if (!downToOne) return single;
  const leaver = [first, second].find((voter) => isLeaver(view, voter));
  if (leaver === undefined ? single.candidate !== null : staying.length === 0) return single;
  // From three voters to the one that is wanted in one step: the cluster never stays at two, which is less safe.
  const drained = second.draining ? 'they are drained' : 'one is drained, and activeSize is 1';
  const why = leaver === undefined && first.draining ? drained : 'one voter is wanted';
  const both = removeVoters(situation, {
    members: [first, second],
    cause: leaver === undefined ? 'drained' : 'left',
    automatic: false,
    slackFloor: 0,
    text: `remove ${describeMember(first)} and ${describeMember(second)}: ${why}`,
  });
  return both.candidate === null ? single : { candidate: both.candidate, holds: single.holds };
}

function depart(
  situation: Situation,
  voter: MemberView,
  assignments: readonly Assignment[],
  awaited: ReadonlySet<number>,
): Step {
  const who = describeMember(voter);
  const successors = [...situation.voters, ...situation.learners]
    .filter((successor) => takesPlaceOf(successor, voter) && isHopeful(situation, successor))
    .sort((a, b) => a.id - b.id);
  const replacement = successors.find((successor) => successor.role === MemberRole.Voter && countsNow(successor));
  const [successor] = successors;
  if (replacement === undefined && successor !== undefined) {
    return hold(holdMember(voter, 'replacing', `${who} leaves when ${describeMember(successor)} votes in its place`));
  }
  const assignment = assignments.find(({ need }) => need.purpose === 'drain' && need.forMemberId === voter.id);
  if (assignment?.learner !== undefined) {
    return hold(
      holdMember(voter, 'replacing', `${who} leaves when ${describeMember(assignment.learner)} votes in its place`),
    );
  }
  if (assignment !== undefined && awaited.has(voter.id)) {
    return hold(holdMember(voter, 'replacing', `${who} leaves when a standby votes in its place`));
  }
  const cause = replacement === undefined ? 'drained' : 'replaced';
  const why = replacement === undefined ? 'it is drained' : `${describeMember(replacement)} votes in its place`;
  const text = `remove ${who}: ${why}`;
  return removeVoters(situation, { members: [voter], cause, automatic: false, slackFloor: leastSlackFor(voter), text });
}
