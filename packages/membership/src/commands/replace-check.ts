/**
 * Checks whether an operator may replace this voter by a new member. The command only begins the replacement; the
 * planner finishes it by its own rules. So this only checks that the request makes sense.
 */
import { assess, takesPlaceOf } from '../planner/situation.js';
import type { Policy } from '../policy/policy.js';
import { ALLOWED, type CheckResult, refuse } from '../rules/member-check.js';
import { type ClusterView, describeMember, findMember, MemberRole, type MemberView } from '../view/cluster-view.js';
import { checkAddMember } from './add-check.js';
import { checkLeaving } from './drain-check.js';
import { countJoining, countSuccessors, whyNoSuccessor } from './successors.js';

export interface ReplaceRequest {
  /** The new member's id. */
  readonly id: number;
  readonly peerUrls: readonly string[];
  /** The id of the voter to replace. */
  readonly replaces: number;
}

/**
 * Checks whether a new member may replace a voter. Allowed while voters are down too, since the new member is added as
 * a learner.
 */
export function checkReplace(view: ClusterView, request: ReplaceRequest, policy: Policy): CheckResult {
  const replaceable = checkReplaceable(view, request.replaces);
  if (!replaceable.ok) return replaceable;
  const leaving = checkLeaving(view, findMember(view, request.replaces) as MemberView, policy, 1);
  if (!leaving.ok) return leaving;
  return checkAddMember(view, { id: request.id, role: 'learner', peerUrls: request.peerUrls }, policy);
}

/**
 * Checks whether a voter may be replaced without naming a new machine. That needs a standby, or a learner that can be
 * promoted automatically. Otherwise this would be a drain, which may end with one voter less.
 */
export function checkReplaceByStandby(view: ClusterView, id: number, policy: Policy): CheckResult {
  const replaceable = checkReplaceable(view, id);
  if (!replaceable.ok) return replaceable;
  if (countSuccessors(view, policy) > 0) return ALLOWED;
  const who = describeMember({ id, name: findMember(view, id)?.name ?? '' });
  return refuse(
    'no-standby',
    `${who} has nobody to take its place: ${whyNoSuccessor(view, policy)}; name the peer URLs of the new machine`,
  );
}

/** The same, and the voter's place must stay open. Otherwise the spare would not be used, and one voter fewer would remain. */
export function checkReplaceBySpare(view: ClusterView, id: number, policy: Policy): CheckResult {
  const check = checkReplaceByStandby(view, id, policy);
  if (!check.ok) return check;
  const members = view.members.map((one) => (one.id === id ? { ...one, draining: true } : one));
  const { sized, followsCommands, staying, target } = assess({ ...view, members }, policy, 0);
  // The leader is about to record the size.
  const isRecordedNext = !sized && view.standbys.some(({ drained, untrusted }) => !drained && untrusted === undefined);
  if (staying.length < target || isRecordedNext || (followsCommands && countJoining(view, policy) > 0)) return ALLOWED;
  const who = describeMember(findMember(view, id) as MemberView);
  return refuse(
    'no-standby',
    `no spare would take the place of ${who}, since activeSize is ${policy.activeSize}; set it to ${staying.length + 1} first, or drain the voter instead`,
  );
}

function checkReplaceable(view: ClusterView, id: number): CheckResult {
  const old = findMember(view, id);
  if (old === undefined) return refuse('not-found', `no ${describeMember({ id, name: '' })}`);
  const who = describeMember(old);
  if (old.role !== MemberRole.Voter) return refuse('not-voter', `${who} is a ${old.role}; only voters are replaced`);
  const other = view.members.find((member) => takesPlaceOf(member, old));
  if (other === undefined) return ALLOWED;
  return refuse('replacing', `${describeMember(other)} is already replacing ${who}`);
}
