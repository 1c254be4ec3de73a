/**
 * Checks whether this learner may become a voter now. The operator's command and the automation share these checks;
 * promotion.ts has those that only the automation makes. A voter that lags would count in the quorum without helping
 * it.
 */

import { describeReasons, promotionObstacles } from '../fitness/verdict.js';
import type { Policy } from '../policy/policy.js';
import {
  type ClusterView,
  describeMember,
  findMember,
  lagOf,
  MemberRole,
  type MemberView,
  membersInRole,
} from '../view/cluster-view.js';
import { countedEntries } from '../view/counted.js';
import { describeFault } from '../view/fault.js';
import { describeEstimate, describeSnapshot } from './catch-up-estimate.js';
import { hasRun } from './down-time.js';
import { ALLOWED, type CheckOptions, type CheckResult, refuse, STRICT } from './member-check.js';
import { quorumSize } from './quorum.js';

export function checkPromote(
  view: ClusterView,
  id: number,
  policy: Policy,
  options: CheckOptions = STRICT,
): CheckResult {
  const member = findMember(view, id);
  if (member === undefined) return refuse('not-found', `no ${describeMember({ id, name: '' })}`);
  const who = describeMember(member);
  if (member.role !== MemberRole.Learner) {
    return refuse('not-learner', `${who} is a ${member.role}; only learners can be promoted`);
  }
  if (member.fault != null) return refuse('silent', `${who} ${describeFault(member.fault)}`);
  if (!member.answers && !hasRun(member)) return refuse('silent', `${who} has not started`);
  if (!member.answers) return refuse('silent', `${who} has not answered within an election timeout`);
  if (member.recovering) return refuse('recovering', `${who} lost a part of its log and is fetching it again`);
  if (member.replication === 'snapshot') {
    const progress = `${describeSnapshot(member)}; ${describeEstimate(view, member, policy)}`;
    return refuse('in-snapshot', `${who} is still being sent a snapshot: ${progress}`);
  }
  if (member.waitsForId) {
    const other = describeMember(findMember(view, member.waitsForId) ?? { id: member.waitsForId, name: '' });
    return refuse('probing', `${who} waits for its snapshot until that of ${other} has ended`);
  }
  if (member.replication === 'probe') return refuse('probing', `it is not known yet where the log of ${who} ends`);
  const lag = lagOf(view, member);
  if (lag > policy.promoteMaxLag) {
    const where = `at ${member.match} of ${view.lastIndex}`;
    const limit = `at most ${policy.promoteMaxLag} are allowed`;
    const when = describeEstimate(view, member, policy);
    return refuse('lagging', `${who} is ${countedEntries(lag)} behind (${where}); ${limit}; ${when}`);
  }
  if (!options.strict) return ALLOWED;
  const obstacles = promotionObstacles(view, member, true);
  if (obstacles.length > 0) return refuse('unhealthy', `${who} is not eligible to vote: ${describeReasons(obstacles)}`);
  return checkStarted(view);
}

/** etcd's strict check. The learner itself counts as started, since it replicates. */
function checkStarted(view: ClusterView): CheckResult {
  const voters = membersInRole(view, MemberRole.Voter);
  const started = voters.filter((voter) => voter.started).length + 1;
  const quorum = quorumSize(voters.length + 1);
  if (started >= quorum) return ALLOWED;
  return refuse(
    'not-enough-started',
    `${started} of ${voters.length + 1} voters would have started; the quorum would be ${quorum}`,
  );
}

/** Whether the member passes the checks of lag of an automatic promotion: in entries, and in the time of a round. */
export function isInSync({ electionTimeoutMs }: ClusterView, { track }: MemberView): boolean {
  const { closeSinceMs, lastRoundMs, lookedAtMs, roundStartedAtMs } = track;
  if (closeSinceMs === null || lastRoundMs === null) return false;
  return Math.max(lastRoundMs, lookedAtMs - roundStartedAtMs) <= electionTimeoutMs;
}
