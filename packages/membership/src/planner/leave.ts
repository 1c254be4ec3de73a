/**
 * Removes a voter whose machine is about to stop. It waits for a successor if one is available, until `waitsUntilMs` at
 * most. Then it goes even if that lowers the slack or leaves two voters: a voter that has stopped helps no quorum, and
 * still makes it larger. It never goes if the other voters would be no quorum without it.
 */
import { countsNow, toleranceWith } from '../rules/quorum.js';
import { describeMember, type MemberView } from '../view/cluster-view.js';
import { isLeaver, isScaledAway } from '../view/replicas.js';
import type { StandbyView } from '../view/standby-view.js';
import type { Assignment } from './assignment.js';
import { worstFirst } from './over-size.js';
import { holdMember, type Situation } from './situation.js';
import { whyIneligible } from './standby-choice.js';
import { hold, type Step } from './step.js';
import { removeVoters } from './voter-removal.js';

/** In election timeouts: how long an activated standby may take to answer, and any standby to find a new leader. */
const TO_BEGIN = 10;
const TO_RECONNECT = 3;

/** `awaited`: the voters whose places a standby is reserved for. */
export function planLeave(
  situation: Situation,
  voter: MemberView,
  assignments: readonly Assignment[],
  awaited: ReadonlySet<number>,
): Step {
  const { view, nowMs, staying } = situation;
  const who = describeMember(voter);
  const waitsUntilMs = voter.leaving?.waitsUntilMs ?? null;
  const isPatient = nowMs < (waitsUntilMs ?? Number.POSITIVE_INFINITY);
  const successor = voter.answers && isPatient ? successorOf(situation, voter, assignments, awaited) : undefined;
  if (successor !== undefined) {
    return hold(holdMember(voter, 'replacing', `${who} leaves when ${successor} votes in its place`, waitsUntilMs));
  }
  // Among machines that all stop, fewer voters would only be fewer copies of the data.
  if (voter.answers && isScaledAway(view, voter) && staying.length === 0) {
    return hold(holdMember(voter, 'replacing', `${who} leaves when one of the replicas that stay votes`));
  }
  const obstacle = !isPatient && voter.leaving?.stops === true ? silentObstacle(situation, voter) : undefined;
  const text =
    obstacle === undefined
      ? `remove ${who}: ${describeLeave(situation, voter)}`
      : `remove ${describeMember(obstacle)}: it is down, and with it the voters would have no quorum once ${who} stops`;
  const members = [obstacle ?? voter] as const;
  const step = removeVoters(situation, { members, cause: 'left', automatic: false, slackFloor: 0, text });
  if (obstacle === undefined) return step;
  return { ...step, holds: [...step.holds, holdMember(voter, 'next', `${who} leaves after the voters that are down`)] };
}

/** When a voter that leaves may stop waiting. */
export function leaveMoments({ view, leaving, learners }: Situation): number[] {
  if (!leaving.some((voter) => isLeaver(view, voter))) return [];
  const { standbys, electionTimeoutMs } = view;
  return [
    ...leaving.flatMap((voter) => voter.leaving?.waitsUntilMs ?? []),
    ...learners.map(({ addedAtMs }) => addedAtMs + TO_BEGIN * electionTimeoutMs),
    ...standbys.flatMap(({ connected, lastSeenMs }) =>
      connected ? [] : lastSeenMs + TO_RECONNECT * electionTimeoutMs,
    ),
  ];
}

/** Why the member leaves, for an operator. */
export function describeLeave({ view }: Pick<Situation, 'view'>, member: MemberView): string {
  return isScaledAway(view, member) ? `the replicas are scaled to ${view.replicas?.count}` : 'it leaves';
}

/** The machine that is to take its place, in words; undefined if none is needed, or none is in sight. */
function successorOf(
  situation: Situation,
  voter: MemberView,
  assignments: readonly Assignment[],
  awaited: ReadonlySet<number>,
): string | undefined {
  const { view } = situation;
  const assignment = assignments.find(({ need }) => need.purpose === 'drain' && need.forMemberId === voter.id);
  if (assignment === undefined) return undefined;
  const { learner } = assignment;
  if (learner !== undefined && isComing(situation, learner)) return describeMember(learner);
  if (isScaledAway(view, voter)) return 'one of the replicas that stay';
  const isReconnecting = view.standbys.some((standby) => !standby.connected && isAtHand(situation, standby));
  return awaited.has(voter.id) || isReconnecting ? 'a standby' : undefined;
}

/** Whether the learner answers, or was activated just now. */
export function isComing({ view, nowMs }: Situation, learner: MemberView): boolean {
  return learner.answers || (!learner.started && nowMs - learner.addedAtMs < TO_BEGIN * view.electionTimeoutMs);
}

/** Whether the standby can be activated, or will be as soon as it has found this leader. */
export function isAtHand(situation: Situation, standby: StandbyView): boolean {
  const { view, policy, nowMs } = situation;
  const connected = standby.connected || nowMs - standby.lastSeenMs < TO_RECONNECT * view.electionTimeoutMs;
  return policy.autoPromote.size && whyIneligible(situation, { ...standby, connected }) === undefined;
}

/** A voter that is down and keeps this one from leaving. Undefined if no voter would be left to carry the cluster. */
function silentObstacle(situation: Situation, voter: MemberView): MemberView | undefined {
  const { voters, staying } = situation;
  const rest = voters.filter((other) => other !== voter);
  if (toleranceWith(rest) >= 0 || !staying.some(countsNow)) return undefined;
  return worstFirst(situation, rest).find(({ answers }) => !answers);
}
