/**
 * Checks whether an operator may drain this member, or cancel a drain. Whether the member can leave right now is the
 * planner's decision, and may change. This check only refuses a drain that could never finish, and says what to do
 * instead.
 */
import { assess, takesPlaceOf } from '../planner/situation.js';
import { type Policy, resolvePolicy } from '../policy/policy.js';
import { ALLOWED, type CheckResult, refuse } from '../rules/member-check.js';
import { type ClusterView, describeMember, findMember, MemberRole, type MemberView } from '../view/cluster-view.js';
import { checkRemoveMember } from './remove-check.js';
import { countJoining, countReplacements, countSuccessors, whyNoSuccessor } from './successors.js';

export function checkDrain(view: ClusterView, id: number, policy: Policy = defaults()): CheckResult {
  const member = findMember(view, id);
  if (member === undefined) return refuse('not-found', `no ${describeMember({ id, name: '' })}`);
  if (member.role !== MemberRole.Voter || member.draining) return ALLOWED;
  return checkLeaving(view, member, policy, 0);
}

/**
 * Whether the planner's rules let this voter ever leave: they never leave the cluster at two voters. `named` is the
 * number of machines that will come for its place, beside those that are already there.
 */
export function checkLeaving(view: ClusterView, voter: MemberView, policy: Policy, named: 0 | 1): CheckResult {
  const members = view.members.map((one) => (one === voter ? { ...one, draining: true } : one));
  const situation = assess({ ...view, members }, policy, 0);
  const { voters, staying, sized, target } = situation;
  const sure = staying.length + countReplacements(situation) + named;
  // While `activeSize` is `auto`, learners that were added to vote will do so in any case; otherwise they need a free
  // place.
  const joining = sized ? 0 : countJoining(view, policy);
  const places = Math.max(0, target - sure - joining);
  const left = sure + joining + Math.min(countSuccessors(view, policy) - joining, places);
  const who = describeMember(voter);
  if (left === 0) {
    return refuse('last-voter', `${who} is the last voter that is not drained, and nobody could replace it`);
  }
  // If one voter is wanted, the last two leave in one step, unless a pinned one stays too. Of two voters, either may leave.
  const keepsTwo = staying.length === 2 && staying.some(({ pinned }) => pinned);
  const downToOne = (sized && target === 1 && !keepsTwo) || (left === 1 && voters.length <= 2);
  if (left >= 3 || downToOne) return ALLOWED;
  const rest =
    left === 1
      ? 'one voter would be left to carry the cluster alone'
      : 'two voters would be left, and two stop when either fails';
  const instead = named === 0 ? 'add or start a machine that can take its place' : 'add the new machine as a voter';
  const anyway = checkRemoveMember(view, voter.id).ok ? `, or remove ${who} anyway` : '';
  return refuse(
    'two-voters',
    `without ${who} ${rest}; no more can come: ${whyNoSuccessor(view, policy)}. First ${instead}${anyway}`,
  );
}

/** Checks whether a drain may be cancelled. If an operator added a replacement, that must be removed first. */
export function checkDrainCancel(view: ClusterView, id: number): CheckResult {
  const member = findMember(view, id);
  if (member === undefined) return refuse('not-found', `no ${describeMember({ id, name: '' })}`);
  const successor = view.members.find((other) => other.origin === 'operator' && takesPlaceOf(other, member));
  if (successor === undefined) return ALLOWED;
  const who = describeMember(member);
  return refuse(
    'replacing',
    `${describeMember(successor)} was added to replace ${who}; to keep ${who}, remove that one`,
  );
}

function defaults(): Policy {
  const result = resolvePolicy();
  if (!result.ok) throw new Error(result.text);
  return result.policy;
}
