/**
 * The automation's own checks of a learner, beyond those of an operator's command: may it be promoted without a
 * command, has it been close for long enough, does it keep up, does it support the cluster's protocol. The first check
 * that fails gives the reason to hold it.
 */
import { describeReasons, promotionObstacles } from '../fitness/verdict.js';
import { formatAge, formatDuration } from '../policy/duration.js';
import type { Policy } from '../policy/policy.js';
import { flappingUntil } from '../rules/flapping.js';
import { checkPromote } from '../rules/promote-check.js';
import type { ClusterView } from '../view/cluster-view.js';
import { describeMember, isAutomations, type MemberView, type PromoteTriggers } from '../view/cluster-view.js';
import { isLeaver } from '../view/replicas.js';
import type { Hold } from './hold.js';
import { holdMember, replacedBy, type Situation } from './situation.js';

const ALL: PromoteTriggers = { join: true, size: true, failover: true };
const NONE: PromoteTriggers = { join: false, size: false, failover: false };

/** When this learner may be promoted without a command. */
export function triggersOf(member: MemberView, policy: Policy): PromoteTriggers {
  if (member.promotion === 'join') return ALL;
  if (member.promotion === 'manual') return NONE;
  if (member.promotion === 'failover') return { ...NONE, failover: true };
  const triggers = { ...policy.autoPromote, ...member.triggers };
  // The automation adds learners for a purpose; being in sync is not one.
  return isAutomations(member) ? { ...triggers, join: false } : triggers;
}

/** Whether an operator added the learner as one more voter. */
export function isJoining(situation: Situation, learner: MemberView): boolean {
  const isOvertaken = learner.replaces !== 0 && situation.voters.some(({ replaces }) => replaces === learner.replaces);
  return (
    !isOvertaken &&
    triggersOf(learner, situation.policy).join &&
    !learner.draining &&
    replacedBy(situation, learner) === undefined
  );
}

/** Whether the size has to rise for the learner. A replacement whose voter is gone only fills a free place. */
export function wantsOwnPlace(situation: Situation, learner: MemberView): boolean {
  return learner.replaces === 0 && isJoining(situation, learner);
}

/** Whether the learner gets a vote even if no place is free. */
export function joinsAnyway(situation: Situation, learner: MemberView): boolean {
  return situation.followsCommands && isJoining(situation, learner);
}

/**
 * Whether an operator added the learner to vote, or a voter that leaves waits for it: it only needs to be in sync, not
 * to have been so for long.
 */
function isAwaited(situation: Situation, learner: MemberView): boolean {
  const isUrgent = situation.leaving.some((voter) => isLeaver(situation.view, voter));
  return isUrgent || learner.promotion === 'join' || replacedBy(situation, learner) !== undefined;
}

/**
 * Why this learner could not be promoted now; undefined if it is ready. It does not check whether a voter is wanted.
 */
export function holdLearner(situation: Situation, learner: MemberView): Hold | undefined {
  const { view, policy, nowMs } = situation;
  const who = describeMember(learner);
  const check = checkPromote(view, learner.id, policy);
  if (!check.ok) return holdMember(learner, check.reason, check.text);
  const flapsUntilMs = flappingUntil(learner, policy, nowMs);
  if (flapsUntilMs !== null) {
    const text = `${who} kept becoming unreachable; it stays a learner until it has answered for long enough`;
    return holdMember(learner, 'flapping', text, flapsUntilMs);
  }
  const unstable = isAwaited(situation, learner) ? undefined : holdUnstable(learner, who, policy, nowMs);
  if (unstable !== undefined) return unstable;
  const { lastRoundMs } = learner.track;
  if (lastRoundMs === null)
    return holdMember(learner, 'slow', `${who} has not caught up with the leader since it answers`);
  if (lastRoundMs > view.electionTimeoutMs) {
    const limit = `a voter must within ${formatDuration(view.electionTimeoutMs)}, the election timeout`;
    return holdMember(learner, 'slow', `${who} took ${formatAge(lastRoundMs)} to catch up last time; ${limit}`);
  }
  if (learner.protocol === null) {
    return holdMember(learner, 'protocol', `${who} has not reported its protocol versions`);
  }
  const { min, max } = learner.protocol;
  if (view.protocol < min || view.protocol > max) {
    const text = `${who} supports protocol ${min} to ${max}, and the cluster uses ${view.protocol}`;
    return holdMember(learner, 'protocol', text);
  }
  if (learner.inspection === null) return holdMember(learner, 'probing', `${who} is being checked`);
  const unfit = whyUnfit(view, learner);
  return unfit === undefined ? undefined : holdMember(learner, 'unhealthy', `${who} is not eligible to vote: ${unfit}`);
}

/** Why the learner's inspection keeps the automation from promoting it; undefined if nothing does. */
export function whyUnfit(view: ClusterView, learner: MemberView): string | undefined {
  const isChosen = learner.origin === 'operator' && (learner.promotion === 'join' || learner.replaces !== 0);
  return describeReasons(promotionObstacles(view, learner, isChosen)) || undefined;
}

function holdUnstable(learner: MemberView, who: string, policy: Policy, nowMs: number): Hold | undefined {
  const { closeSinceMs } = learner.track;
  if (closeSinceMs === null) {
    return holdMember(learner, 'not-stable', `${who} has not caught up with the leader yet`);
  }
  const stableAtMs = closeSinceMs + policy.stabilizationTimeMs;
  if (nowMs >= stableAtMs) return undefined;
  const text = `${who} has kept up with the leader for ${formatAge(nowMs - closeSinceMs)}; it must for ${formatDuration(policy.stabilizationTimeMs)}`;
  return holdMember(learner, 'not-stable', text, stableAtMs);
}
