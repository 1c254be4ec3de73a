/** Problems with the number of voters. A suggested size is odd, and never gives up the last failure tolerance. */

import { countSuccessors } from '../commands/successors.js';
import { assignLearners, readinessOf } from '../planner/assignment.js';
import { MAX_ACTIVE_SIZE } from '../planner/fix-size.js';
import { needsOf } from '../planner/need.js';
import { wantsOwnPlace } from '../planner/promotion.js';
import { assess } from '../planner/situation.js';
import type { Policy } from '../policy/policy.js';
import { checkPromote } from '../rules/promote-check.js';
import { type ClusterView, MemberRole, type MemberView, membersInRole } from '../view/cluster-view.js';
import { crowdsZone } from './crowded-zones.js';
import { memberArgument } from './member-argument.js';
import { type Problem, problemOf } from './problem.js';
import { commandLine, setSize, withCommand } from './remedy.js';

/** Undefined while `activeSize` is `auto`. */
export function sizeChosenBy(view: ClusterView, policy: Policy): 'operator' | 'leader' | 'replicas' | undefined {
  if (policy.activeSize === 'auto') return undefined;
  if (assess(view, policy, 0).followsCommands) return 'leader';
  return view.replicas != null || policy.activeSizeBy === 'automation' ? 'replicas' : 'operator';
}

/** The largest odd size that the present voters fill. Undefined if it survives no failure, or if replicas set the size. */
export function oddSize(view: ClusterView, policy: Policy): number | undefined {
  const count = Math.min(assess(view, policy, 0).staying.length, MAX_ACTIVE_SIZE);
  if (count < 3 || sizeChosenBy(view, policy) === 'replicas') return undefined;
  return count % 2 === 0 ? count - 1 : count;
}

export function underSizeProblems(view: ClusterView, policy: Policy): Problem[] {
  const voters = membersInRole(view, MemberRole.Voter).length;
  const { activeSize } = policy;
  if (activeSize === 'auto' || voters >= activeSize) return [];
  return [
    withWayToSize(problemOf('under-size', null, `${voters} of ${activeSize}`), view, policy, activeSize - voters),
  ];
}

function withWayToSize(problem: Problem, view: ClusterView, policy: Policy, missing: number): Problem {
  const learners = membersInRole(view, MemberRole.Learner).filter(({ answers }) => answers);
  const spares = countSuccessors({ ...view, members: view.members.filter(({ answers }) => answers) }, policy);
  const hasSpares = spares >= missing;
  if (hasSpares && policy.paused) return afterResume(problem);
  const awaited = hasSpares ? awaitedMember(view, policy) : undefined;
  if (awaited !== undefined) {
    const word = memberArgument(awaited, view.members);
    return withCommand(
      problem,
      ['member', 'remove', word],
      (remove) => `A place is kept for ${word}, which has not started. Start it, or run ${remove} to use a spare.`,
    );
  }
  if (learners.filter(({ promotion }) => promotion === 'auto' || promotion === 'join').length >= missing)
    return { ...problem, remedy: 'Enough learners are running; the status shows what their promotion waits for.' };
  if (hasSpares) return { ...problem, remedy: 'Enough spares are running; the status shows what they wait for.' };
  const lacking = missing - spares;
  const start = `Start ${lacking === 1 ? 'another machine' : `${lacking} more machines`} with --cluster-dir or --join`;
  const size = oddSize(view, policy);
  if (size !== undefined) return withCommand(problem, setSize(size), (command) => `${start}, or run ${command}.`);
  const ready = learners.filter(({ id, draining }) => !draining && checkPromote(view, id, policy).ok);
  if (ready.length === 0 || missing > 1) return { ...problem, remedy: `${start}, or lower activeSize.` };
  const spreading = ready.find((one) => !crowdsZone(view, policy, [one]));
  if (spreading === undefined)
    return { ...problem, remedy: `${start}. A learner could be promoted, but one zone would then have most voters.` };
  const args = ['member', 'promote', memberArgument(spreading, view.members)];
  return withCommand(problem, args, (command) => `${start}, or run ${command}.`);
}

/** A member that an operator added and has not started, if the planner keeps a free place for it. */
function awaitedMember(view: ClusterView, policy: Policy): MemberView | undefined {
  const situation = assess(view, policy, Math.max(...view.members.map(({ track }) => track.lookedAtMs)));
  return assignLearners(situation, needsOf(situation), readinessOf(situation)).find(
    ({ need, learner }) =>
      need.purpose === 'size' && learner?.origin === 'operator' && !learner.started && !learner.answers,
  )?.learner;
}

export function overSizeProblems(view: ClusterView, policy: Policy): Problem[] {
  const { staying, target, excess, followsCommands } = assess(view, policy, 0);
  if (staying.length <= target) return [];
  const problem = problemOf('over-size', null, `${staying.length} instead of ${target}`);
  // The leader does not shrink to two voters.
  if (followsCommands || (excess === staying.length - target && target !== 2))
    return [
      policy.paused ? afterResume(problem) : { ...problem, remedy: 'The status shows what the leader does next.' },
    ];
  if (sizeChosenBy(view, policy) === 'replicas')
    return [{ ...problem, remedy: 'Demote a voter, or scale the replicas.' }];
  const size = oddSize(view, policy) ?? target;
  if (size !== staying.length)
    return [
      withCommand(problem, setSize(size), (command) => `Drain a voter, or run ${command} to let the leader choose.`),
    ];
  if (target === 2) {
    const reason = 'The leader does not shrink to two voters, which survive no failure';
    return [withCommand(problem, setSize(size), (command) => `${reason}. Run ${command}.`)];
  }
  const back = target % 2 === 0 ? '' : ` To return to ${target}, run "${commandLine(setSize(target))}".`;
  return [withCommand(problem, setSize(size), (command) => `To keep them, run ${command}.${back}`)];
}

/** Only if the voters are as many as wanted, and no other is about to come or go. */
export function evenVoterProblems(view: ClusterView, policy: Policy): Problem[] {
  const situation = assess(view, policy, 0);
  const { voters, leaving, learners, target, followsCommands } = situation;
  const grows = followsCommands && learners.some((one) => one.answers && wantsOwnPlace(situation, one));
  if (voters.length % 2 === 1 || voters.length !== target || leaving.length > 0 || grows) return [];
  const problem = problemOf('even-voters', null, `${target} survive no more failures than ${target - 1}`);
  const size = oddSize(view, policy);
  const grow = followsCommands ? 'Add a voter' : `Raise activeSize to ${target + 1} with another machine`;
  if (size === undefined) return [{ ...problem, remedy: `${grow}.` }];
  const others = followsCommands ? `${grow}, drain one` : grow;
  return [withCommand(problem, setSize(size), (command) => `${others}, or run ${command}.`)];
}

function afterResume(problem: Problem): Problem {
  return withCommand(problem, ['resume'], (command) => `Run ${command}, so that the leader can correct that.`);
}
