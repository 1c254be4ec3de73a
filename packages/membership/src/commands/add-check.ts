/**
 * Checks whether an operator may add this member. A learner or a reader is always allowed up to the limit, also while
 * voters are down, since it cannot hurt the quorum. A voter must pass etcd's strict check: enough voters have started
 * for the new quorum, and all of them answer.
 */
import type { Policy } from '../policy/policy.js';
import { ALLOWED, type CheckOptions, type CheckResult, refuse, STRICT } from '../rules/member-check.js';
import { countsNow, quorumSize } from '../rules/quorum.js';
import { type ClusterView, describeMember, findMember, MemberRole, membersInRole } from '../view/cluster-view.js';
import { thereAre } from '../view/counted.js';
import { checkPeerUrls } from './peer-urls.js';

export interface AddRequest {
  /** The new member's id. The caller ensures that no earlier member had it. */
  readonly id: number;
  /**
   * `join`: a learner that becomes a voter as soon as it is in sync (etcd's `is_learner=false`). `voter`: a voter at
   * once.
   */
  readonly role: 'voter' | 'join' | 'learner' | 'reader';
  readonly peerUrls: readonly string[];
}

export function checkAddMember(
  view: ClusterView,
  request: AddRequest,
  policy: Policy,
  options: CheckOptions = STRICT,
): CheckResult {
  const known = findMember(view, request.id);
  if (known !== undefined) return refuse('id-exists', `${describeMember(known)} exists already`);
  const urls = checkPeerUrls(view, request.peerUrls, 0);
  if (!urls.ok) return urls;
  if (request.role === MemberRole.Learner || request.role === 'join') return checkLearners(view, policy);
  if (request.role === MemberRole.Reader) return checkReaders(view, policy);
  return options.strict ? checkNewVoter(view) : ALLOWED;
}

function checkLearners(view: ClusterView, policy: Policy): CheckResult {
  // A learner that is gone costs the leader nothing, and must not block its replacement.
  const count = membersInRole(view, MemberRole.Learner).filter(({ answers, started }) => answers || !started).length;
  if (count < policy.maxLearners) return ALLOWED;
  return refuse('too-many-learners', `${thereAre(count, 'learner')}, and maxLearners is ${policy.maxLearners}`);
}

function checkReaders(view: ClusterView, policy: Policy): CheckResult {
  const count = membersInRole(view, MemberRole.Reader).length;
  if (count < policy.maxReaders) return ALLOWED;
  return refuse('too-many-readers', `${thereAre(count, 'reader')}, and maxReaders is ${policy.maxReaders}`);
}

function checkNewVoter(view: ClusterView): CheckResult {
  const voters = membersInRole(view, MemberRole.Voter);
  const started = voters.filter((voter) => voter.started).length;
  const quorum = quorumSize(voters.length + 1);
  // A single member may always grow to two: a cluster of one cannot grow by voters in any other way.
  const fromOne = voters.length === 1 && started === 1;
  if (started < quorum && !fromOne) {
    return refuse(
      'not-enough-started',
      `${started} of ${voters.length} voters have started; with one more voter the quorum is ${quorum}`,
    );
  }
  const silent = voters.filter((voter) => !countsNow(voter));
  if (silent.length > 0) {
    return refuse('unhealthy', `voters that do not answer: ${silent.map(describeMember).join(', ')}`);
  }
  return ALLOWED;
}
