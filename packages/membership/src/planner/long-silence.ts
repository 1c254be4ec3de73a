/**
 * Removes a voter that has been silent for `removeDelayMs`, unless `activeSize` is `auto`. Before that it is only swapped:
 * if it comes back, it is still a member and has its own log. Its removal never lowers the slack.
 *
 * If its machine came back without its data, the voter cannot return. It is removed after `failoverAfterMs`, so that
 * the machine can register and be activated under a new id. So is a voter that never votes again, also while
 * `activeSize` is `auto`: its machine is there, and becomes a standby that can take the free place.
 */
import { formatDuration } from '../policy/duration.js';
import { describeDownTime, lossDelayMs, lossDueAt, removalDueAt } from '../rules/down-time.js';
import { flappingUntil } from '../rules/flapping.js';
import { describeMember, type MemberView } from '../view/cluster-view.js';
import { describeLoss } from '../view/fault.js';
import { worstFirst } from './over-size.js';
import { holdMember, type Situation } from './situation.js';
import { firstOf, hold, type Step } from './step.js';
import { isLossLimited, removeVoters } from './voter-removal.js';

export function planLongSilence(situation: Situation): Step {
  const silent = situation.staying.filter(({ answers }) => !answers);
  return firstOf(worstFirst(situation, silent).map((voter) => planOne(situation, voter)));
}

function planOne(situation: Situation, voter: MemberView): Step {
  const { policy, nowMs, sized } = situation;
  const who = describeMember(voter);
  const silence = `${who} ${describeDownTime(voter, nowMs)}`;
  if (voter.fault === 'vote-lost' || (voter.lost && sized)) return removeLost(situation, voter);
  const flapsUntilMs = flappingUntil(voter, policy, nowMs);
  if (flapsUntilMs !== null) {
    const text = `${who} keeps becoming unreachable, and is not removed for it`;
    return hold(holdMember(voter, 'flapping', text, flapsUntilMs));
  }
  if (!sized) {
    const text = voter.lost
      ? `${describeLoss(voter, who)}; it is removed once activeSize has recorded its place`
      : `${silence}; while activeSize is auto, only a command removes it`;
    return hold(holdMember(voter, 'size', text));
  }
  const dueAtMs = removalDueAt(voter, policy);
  if (dueAtMs === null || nowMs < dueAtMs) {
    const text = `${silence}; after ${formatDuration(policy.removeDelayMs)}, it is removed`;
    return hold(holdMember(voter, 'silent-delay', text, dueAtMs));
  }
  const text = `remove ${who}: it ${describeDownTime(voter, nowMs)}`;
  return removeVoters(situation, { members: [voter], cause: 'silent', automatic: true, slackFloor: 0, text });
}

function removeLost(situation: Situation, voter: MemberView): Step {
  const { view, policy, nowMs } = situation;
  const why = describeLoss(voter, describeMember(voter));
  const dueAtMs = lossDueAt(voter, policy, view.electionTimeoutMs);
  if (dueAtMs === null || nowMs < dueAtMs) {
    const delay = formatDuration(lossDelayMs(voter, policy, view.electionTimeoutMs));
    const text = `${why}; after ${delay}${voter.lost ? ' without contact' : ''}, it is removed`;
    return hold(holdMember(voter, 'silent-delay', text, dueAtMs));
  }
  return removeVoters(situation, {
    ...{ members: [voter], cause: 'lost', automatic: isLossLimited(situation), slackFloor: 0 },
    text: `remove ${describeMember(voter)}: ${describeLoss(voter, 'it')}`,
  });
}
