/** Machines that wait for an operator or for the automation, and what moves them on. */
import { triggersOf } from '../planner/promotion.js';
import { sizeToSurvive, sizeToVote } from '../planner/size-advice.js';
import { type Policy, resolvePolicy } from '../policy/policy.js';
import { type ClusterView, MemberRole, type MemberView } from '../view/cluster-view.js';
import { memberArgument } from './member-argument.js';
import { type Problem, problemOf } from './problem.js';

/** A member that an operator added, and that has not run yet. `cause` says why the leader cannot connect to it. */
export function unstartedProblem(view: ClusterView, policy: Policy, member: MemberView, cause: string): Problem {
  const word = memberArgument(member, view.members);
  const command = member.replaces === 0 ? 'member add' : 'member replace';
  const start = `Start it with the environment that "${command}" printed, or with --join.`;
  const isOverdue = member.track.lookedAtMs - member.addedAtMs >= policy.learnerStallMs;
  if (isOverdue || view.alarms.some(({ alarm, memberId }) => alarm === 'never-started' && memberId === member.id)) {
    const remedy = `${start} If it runs, read its log. To give it up, run "ctl member remove ${word}".`;
    return { ...problemOf('never-started', member, cause), remedy };
  }
  return { ...problemOf('awaiting-start', member), remedy: `${start} ${afterStart(view, policy, member, word)}` };
}

function afterStart(view: ClusterView, policy: Policy, member: MemberView, word: string): string {
  if (member.role !== MemberRole.Learner) return 'It then copies the data.';
  if (member.promotion === 'manual') return `When it is in sync, run "ctl member promote ${word}".`;
  if (!triggersOf(member, policy).join || sizeToVote(view, policy, member) !== undefined)
    return 'It then copies the data, and waits until a voter is needed.';
  const isAlone = view.members.filter(({ role }) => role === MemberRole.Voter).length === 1;
  const needsPartner = isAlone && member.replaces === 0 && policy.activeSize !== 2;
  return needsPartner ? 'It votes when it and a second new member are in sync.' : 'It votes when it is in sync.';
}

/** A member whose machine has returned with an empty disk. Removing it by command would bar that machine. */
export function lostProblem({ paused, maxAutoRemovals }: Policy, member: MemberView): Problem {
  const problem = problemOf('data-lost', member);
  if (!paused && maxAutoRemovals > 0) return problem;
  const command = paused ? 'resume' : 'policy set maxAutoRemovals=default';
  return { ...problem, remedy: `Run "ctl ${command}", so that the leader can replace the old member.` };
}

/** Machines that could vote if the size were larger. */
export function sizeProblems(view: ClusterView, policy: Policy): Problem[] {
  const waiting = view.members.flatMap((member) => {
    const size = sizeToVote(view, policy, member);
    if (size === undefined) return [];
    const problem = problemOf('waits-for-size', member, `activeSize is ${policy.activeSize}`);
    return { ...problem, remedy: makeRoom(view, size, Number(policy.activeSize)) };
  });
  const size = sizeToSurvive(view, policy);
  if (size === undefined) return waiting;
  return [...waiting, { ...problemOf('standbys-unused', null), remedy: `To use them, run ${setSize(size)}.` }];
}

function makeRoom({ replicas }: ClusterView, activeSize: number, presentSize: number): string {
  const missingPlaces = activeSize - presentSize;
  const voters = missingPlaces > 1 ? `${missingPlaces} voters` : 'a voter';
  if (replicas != null) return 'For more voters, scale the replicas.';
  if (!resolvePolicy({ activeSize }).ok) return `Remove ${voters}, since activeSize cannot be raised that far.`;
  return `Run ${setSize(activeSize)}${missingPlaces < presentSize ? `, or remove ${voters}` : ''}.`;
}

function setSize(size: number): string {
  return `"ctl policy set activeSize=${size}"`;
}
