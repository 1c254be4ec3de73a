/** The learners whose copies restore a voter. Their copies wait for no other. */
import type { Policy } from '../policy/policy.js';
import type { ClusterView } from '../view/cluster-view.js';
import { assignLearners, readinessOf } from './assignment.js';
import { needsOf } from './need.js';
import { assess } from './situation.js';

/** If a place has no learner, an operator may be about to promote one by command, so those count too. */
export function urgentLearners(view: ClusterView, policy: Policy, nowMs: number): number[] {
  const situation = assess(view, policy, nowMs);
  const assigned = assignLearners(situation, needsOf(situation), readinessOf(situation)).map(({ learner }) => learner);
  const isPlaceOpen = assigned.includes(undefined);
  return situation.learners
    .filter((learner) => assigned.includes(learner) || (isPlaceOpen && learner.promotion === 'manual'))
    .map(({ id }) => id);
}
