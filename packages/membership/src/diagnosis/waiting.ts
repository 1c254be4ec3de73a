/** Machines that wait for an operator or for the automation, and what moves them on. */

import { checkRemoveMember } from '../commands/remove-check.js';
import { triggersOf } from '../planner/promotion.js';
import { sizeToSurvive, sizeToVote } from '../planner/size-advice.js';
import { type Policy, resolvePolicy } from '../policy/policy.js';
import { type ClusterView, MemberRole, type MemberView } from '../view/cluster-view.js';
import type { StandbyView } from '../view/standby-view.js';
import { crowdsZone } from './crowded-zones.js';
import { memberArgument } from './member-argument.js';
import { type Problem, problemOf } from './problem.js';
import { commandLine, setSize, withCommand } from './remedy.js';

/** A member that an operator added, and that has not run yet. `cause` says why the leader cannot connect to it. */
export function unstartedProblem(view: ClusterView, policy: Policy, member: MemberView, cause: string): Problem {
  const word = memberArgument(member, view.members);
  const command = member.replaces === 0 ? 'member add' : 'member replace';
  const start = `Start it with the environment that "${command}" printed, or with --cluster-dir or --join.`;
  const isOverdue =
    member.track.lookedAtMs - member.addedAtMs >= policy.learnerStallMs ||
    view.alarms.some(({ alarm, memberId }) => alarm === 'never-started' && memberId === member.id);
  const problem = isOverdue ? problemOf('never-started', member, cause) : problemOf('awaiting-start', member);
  const namesake = view.standbys.find((standby) => runsElsewhere(standby, member));
  if (namesake !== undefined) {
    return withCommand(
      problem,
      ['member', 'update', word, `--peer-urls=${namesake.peerUrls.join()}`],
      (update) =>
        `It was added with ${member.peerUrls.join()}, but a standby of that name has another peer URL. If you meant that machine, run ${update}.`,
    );
  }
  if (isOverdue) {
    return withCommand(
      problem,
      ['member', 'remove', word],
      (remove) => `${start} If it runs, read its log. To give it up, run ${remove}.`,
    );
  }
  return { ...problem, remedy: `${start} ${afterStart(view, policy, member, word)}` };
}

/** Any machine may report any name, so only a trusted one is suggested. */
function runsElsewhere(
  { name, peerUrls, connected, untrusted, standbyOnly }: StandbyView,
  member: MemberView,
): boolean {
  const isUsable = connected && untrusted === undefined && !standbyOnly;
  return isUsable && name === member.name && !peerUrls.some((url) => member.peerUrls.includes(url));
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
  const args = paused ? ['resume'] : ['policy', 'set', 'maxAutoRemovals=default'];
  return withCommand(problem, args, (command) => `Run ${command}, so that the leader can replace the old member.`);
}

/** Machines that could vote if the size were larger. */
export function sizeProblems(view: ClusterView, policy: Policy): Problem[] {
  const waiting = view.members.flatMap((member) => {
    const size = sizeToVote(view, policy, member);
    if (size === undefined) return [];
    return withWayToVote(problemOf('waits-for-size', member, `activeSize is ${policy.activeSize}`), view, policy, size);
  });
  const size = sizeToSurvive(view, policy);
  if (size === undefined) return waiting;
  const unused = problemOf('standbys-unused', null);
  return [...waiting, withCommand(unused, setSize(size), (command) => `To use them, run ${command}.`)];
}

/** `activeSize` gives a place to all waiting learners. */
function withWayToVote(problem: Problem, view: ClusterView, policy: Policy, activeSize: number): Problem {
  if (view.replicas != null) return { ...problem, remedy: 'For more voters, scale the replicas.' };
  const presentSize = Number(policy.activeSize);
  const missingPlaces = activeSize - presentSize;
  const voters = missingPlaces > 1 ? `${missingPlaces} voters` : 'a voter';
  const obstacle = whyNotLarger(view, policy, activeSize);
  if (obstacle !== undefined) return { ...problem, remedy: `Drain ${voters}, since ${obstacle}.` };
  // A removal is refused while too many learners are behind, and a drain waits for them.
  const verb = checkRemoveMember(view, view.leaderId).ok ? 'remove' : 'drain';
  const other = missingPlaces < presentSize ? `, or ${verb} ${voters}` : '';
  // Otherwise a spare would take the new place.
  if (view.members.some((one) => !one.answers && sizeToVote(view, policy, one) !== undefined))
    return {
      ...problem,
      remedy: `When the added members are in sync, run "${commandLine(setSize(activeSize))}"${other}.`,
    };
  return withCommand(problem, setSize(activeSize), (command) => `Run ${command}${other}.`);
}

function whyNotLarger(view: ClusterView, policy: Policy, activeSize: number): string | undefined {
  if (!resolvePolicy({ activeSize }).ok) return 'activeSize cannot be raised that far';
  const waiting = view.members.filter((one) => sizeToVote(view, policy, one) !== undefined);
  return crowdsZone(view, policy, waiting) ? `${activeSize} voters would not survive the loss of a zone` : undefined;
}
