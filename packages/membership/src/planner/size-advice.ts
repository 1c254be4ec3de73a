/** The values of `activeSize` that an operator would have to set, where the present one keeps machines from voting. */
import type { Policy } from '../policy/policy.js';
import type { ClusterView, MemberView } from '../view/cluster-view.js';
import { wantsOwnPlace } from './promotion.js';
import { assess } from './situation.js';
import { whyIneligible } from './standby-choice.js';

const SIZE_TO_SURVIVE = 3;

/**
 * The size that gives a place to all learners that were added to vote. Undefined unless this member is one of them, and
 * a size that was set leaves no place for it. The place of a voter that is down counts as free.
 */
export function sizeToVote(view: ClusterView, policy: Policy, member: MemberView): number | undefined {
  const situation = assess(view, policy, 0);
  const { followsCommands, learners, staying, target } = situation;
  const joining = learners
    .filter((learner) => wantsOwnPlace(situation, learner))
    .sort((a, b) => Number(b.answers) - Number(a.answers) || a.addedAtMs - b.addedAtMs);
  const free = Math.max(0, target - staying.filter(({ answers }) => answers).length);
  const waits = !followsCommands && joining.slice(free).some(({ id }) => id === member.id);
  return waits ? staying.length + joining.length : undefined;
}

/** The size that survives a failure. Undefined if the present one does, or if too few eligible standbys wait to reach it. */
export function sizeToSurvive(view: ClusterView, policy: Policy): number | undefined {
  const { staying, target } = assess(view, policy, 0);
  if (view.replicas != null || Math.max(target, staying.length) >= SIZE_TO_SURVIVE) return undefined;
  const fit = view.standbys.filter((one) => whyIneligible({ view }, one) === undefined);
  return staying.length + fit.length >= SIZE_TO_SURVIVE ? SIZE_TO_SURVIVE : undefined;
}
