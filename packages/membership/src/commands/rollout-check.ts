/**
 * Checks whether a machine that has just started may report ready, which lets a rolling update stop the next one. It
 * must wait while the loss of a voter would cost the quorum or the only copy of the data, unless waiting cannot change
 * that, as with one or two machines. It must also wait if the machine is meant to vote, and cannot.
 *
 * Clients go to ready machines only. So one voter is always let through, also if all machines have restarted.
 */
import { describeReasons, verdictOf } from '../fitness/verdict.js';
import { isComing } from '../planner/leave.js';
import { triggersOf, whyUnfit } from '../planner/promotion.js';
import { assess, type Situation } from '../planner/situation.js';
import { describeSize } from '../planner/size-text.js';
import { whyIneligible } from '../planner/standby-choice.js';
import type { Policy } from '../policy/policy.js';
import { ALLOWED, type CheckResult, refuse } from '../rules/member-check.js';
import { isSound, quorumSize, toleranceWith } from '../rules/quorum.js';
import { brokenLinks, failureTolerance } from '../rules/tolerance.js';
import { type ClusterView, describeMember, type MemberView } from '../view/cluster-view.js';
import { isLeaver, ordinalRank } from '../view/replicas.js';
import { describeStandby, type StandbyView } from '../view/standby-view.js';

export interface RolloutQuestion {
  /** The member that asks; 0 for a standby. */
  readonly memberId: number;
  /** The registration of the standby that asks; missing if no standby asks. */
  readonly registrationId?: number | undefined;
  /** The members that have been told to wait, and still ask. */
  readonly waitingIds: readonly number[];
  /** The voters that the asking member has no connection to. Default: none. */
  readonly unconnectedIds?: readonly number[];
}

export function checkRollout(view: ClusterView, question: RolloutQuestion, policy: Policy, nowMs: number): CheckResult {
  const situation = assess(view, policy, nowMs);
  const unsafe = whyUnsafe(situation);
  if (unsafe !== undefined && keepsServing(situation, question)) return ALLOWED;
  const why = whyNoSuccessor(situation, question) ?? unsafe ?? whyCutOff(situation, question);
  return why === undefined ? ALLOWED : refuse('unhealthy', `no voter may stop yet: ${why}`);
}

/** A rollout takes each machine that turns ready for the successor of one that it then stops. */
function whyNoSuccessor(situation: Situation, { memberId, registrationId }: RolloutQuestion): string | undefined {
  const { view, learners } = situation;
  if (memberId !== 0) {
    const learner = learners.find(({ id, promotion }) => id === memberId && promotion !== 'manual');
    return learner && whyNoVote(situation, learner);
  }
  if (registrationId === undefined) return undefined;
  const standby = view.standbys.find((one) => one.registrationId === registrationId);
  return standby === undefined ? 'this machine is not registered' : whyNoVote(situation, standby);
}

function whyNoVote({ view, policy, voters, target }: Situation, machine: MemberView | StandbyView): string | undefined {
  const isLearner = 'role' in machine;
  const areReplicas = view.replicas != null;
  // Replicas with low ordinals come back, so votes never depend on those above them.
  if ((areReplicas && (machine.ordinal ?? 0) >= target) || (!isLearner && machine.standbyOnly)) return undefined;
  const who = isLearner ? describeMember(machine) : describeStandby(machine);
  const unfit = isLearner ? whyUnfit(view, machine) : whyNotActivated(view, machine);
  if (unfit !== undefined) return `${who} is not eligible to vote: ${unfit}`;
  if (machine.inspection === null) return `${who} is being checked`;
  // Standbys without an ordinal may all turn ready before the first voter stops, and then nothing could hold the rollout.
  if ((isLearner || areReplicas) && toleranceWith(voters) > 0) return undefined;
  if (policy.paused) return `${who} gets no vote while the automation is paused`;
  const { size, join } = isLearner ? triggersOf(machine, policy) : { ...policy.autoPromote, join: false };
  return size || join ? undefined : `${who} gets no vote, since autoPromote is without size`;
}

function whyNotActivated(view: ClusterView, standby: StandbyView): string | undefined {
  if (standby.drained) return 'an operator has drained or removed it';
  const { state, reasons } = verdictOf(view, standby);
  return state === 'unfit' ? describeReasons(reasons) : undefined;
}

function whyUnsafe(situation: Situation): string | undefined {
  const { view, voters } = situation;
  if (view.outgoingVoters.length > 0) return 'the voters are being changed';
  const missing = voters.filter((voter) => !isSound(voter) || isLeaver(view, voter));
  if (voters.length - missing.length > quorumSize(voters.length)) return undefined;
  if (missing.length === 0) return isGrowing(situation) ? describeSize(situation) : undefined;
  const states = missing.map((voter) => {
    const works = voter.answers && voter.fault == null;
    const state = isLeaver(view, voter) ? 'is leaving' : works ? 'is catching up' : 'is down';
    return `${describeMember(voter)} ${state}`;
  });
  return states.join(', ');
}

/** The next to stop may be the leader. Two voters that it reaches need not reach each other, as with outdated names. */
function whyCutOff(situation: Situation, question: RolloutQuestion): string | undefined {
  const { view, voters } = situation;
  const { memberId, unconnectedIds = [] } = question;
  const now = { ...view, members: view.members.map((one) => (one.id === memberId ? { ...one, unconnectedIds } : one)) };
  const broken = brokenLinks(now);
  const own = broken.flat().find(({ id }) => id === memberId);
  const cutOff = own ?? (keepsServing(situation, question) ? undefined : broken[0]?.[0]);
  if (cutOff === undefined) return undefined;
  const others = broken.flatMap(([a, b]) => (a === cutOff ? b : b === cutOff ? a : []));
  // The voter that asks is also of no use to its clients unless it keeps a quorum of connections itself.
  const keepsQuorum = own === undefined || voters.filter(isSound).length - others.length > quorumSize(voters.length);
  if (keepsQuorum && failureTolerance(now) > 0) return undefined;
  return `${describeMember(cutOff)} has no connection to ${others.map(describeMember).join(', ')}`;
}

/** A voter is missing, and a machine is on its way to a vote or to the second copy of the data. */
function isGrowing(situation: Situation): boolean {
  const { view, policy, voters, learners, target } = situation;
  if (voters.length >= target) return false;
  if (view.replicas != null) return true;
  if (policy.autoPromote.size && view.standbys.some((one) => whyIneligible(situation, one) === undefined)) return true;
  const coming = learners.filter((one) => triggersOf(one, policy).size && !one.draining && isComing(situation, one));
  // Beside the only voter, one learner is not promoted.
  const staysLearner = voters.length === 1 && coming.length === 1 && target > 2;
  return coming.some(({ track }) => !staysLearner || track.closeSinceMs === null);
}

/**
 * A rollout goes from high ordinals to low ones, so it stops no working voter after the lowest. Without ordinals the
 * leader is let through if no other voter is ready.
 */
function keepsServing({ view, voters }: Situation, { memberId, waitingIds }: RolloutQuestion): boolean {
  const sound = voters.filter(isSound);
  const own = sound.find(({ id }) => id === memberId);
  if (own === undefined || sound.length < quorumSize(voters.length)) return false;
  const others = sound.filter((voter) => voter !== own);
  if (own.ordinal != null) return others.every((other) => ordinalRank(other) > ordinalRank(own));
  return own.id === view.leaderId && others.every(({ id }) => waitingIds.includes(id));
}
