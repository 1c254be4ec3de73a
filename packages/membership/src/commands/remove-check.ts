/**
 * Checks whether an operator may remove this member. A member that does not vote may always be removed; the last voter
 * never. Any other voter must pass etcd's strict check: the voters that are left and have started must be a quorum,
 * and, if the removed one answers, so must those that are left, answer and reach each other.
 *
 * A learner that was added to vote counts as a voter that does not answer, until it is in sync. Otherwise an
 * operator could add a member, remove the last healthy one beside it, and be left with neither.
 */
import { ALLOWED, type CheckOptions, type CheckResult, refuse, STRICT } from '../rules/member-check.js';
import { countsNow, quorumSize } from '../rules/quorum.js';
import { whyDisconnected } from '../rules/tolerance.js';
import {
  type ClusterView,
  describeMember,
  findMember,
  MemberRole,
  type MemberView,
  membersInRole,
} from '../view/cluster-view.js';

export function checkRemoveMember(view: ClusterView, id: number, options: CheckOptions = STRICT): CheckResult {
  const member = findMember(view, id);
  if (member === undefined) return refuse('not-found', `no ${describeMember({ id, name: '' })}`);
  if (member.role !== MemberRole.Voter) return ALLOWED;
  const rest = membersInRole(view, MemberRole.Voter).filter((voter) => voter.id !== id);
  if (rest.length === 0) return refuse('last-voter', `${describeMember(member)} is the only voter`);
  if (!options.strict) return ALLOWED;
  const quorum = quorumSize(rest.length);
  const started = rest.filter((voter) => voter.started).length;
  if (started < quorum) {
    return refuse(
      'not-enough-started',
      `without ${describeMember(member)}, ${started} of ${rest.length} voters have started; the quorum is ${quorum}`,
    );
  }
  // A voter that is down does not reduce the number of those that answer.
  if (!member.answers) return ALLOWED;
  const disconnected = whyDisconnected(rest, 0);
  if (disconnected !== undefined)
    return refuse('unhealthy', `without ${describeMember(member)}, no quorum would be connected: ${disconnected}`);
  return checkAnswering(view, member, rest);
}

function checkAnswering(view: ClusterView, member: MemberView, rest: readonly MemberView[]): CheckResult {
  const pending = membersInRole(view, MemberRole.Learner).filter(
    (learner) => learner.promotion === 'join' && !(countsNow(learner) && learner.track.closeSinceMs !== null),
  );
  const voters = rest.length + pending.length;
  const quorum = quorumSize(voters);
  const answering = rest.filter(countsNow).length;
  if (answering >= quorum) return ALLOWED;
  const without = `without ${describeMember(member)}, ${answering} of ${voters} voters answer`;
  const joining =
    pending.length === 0 ? '' : `, counting those that are joining (${pending.map(describeMember).join(', ')})`;
  return refuse('unhealthy', `${without}${joining}; the quorum is ${quorum}`);
}
