/**
 * Chooses the next leader: the voter that reaches most others, then the one with most of the log, then the one with the
 * lowest id. A voter that is being drained is chosen only if there is no other. Learners, readers, recovering members
 * and voters that reach no quorum cannot lead.
 */
import { type ClusterView, MemberRole, type MemberView, membersInRole } from '../view/cluster-view.js';
import { ALLOWED, type CheckResult, refuse } from './member-check.js';
import { countsNow, cutOffFrom, quorumSize } from './quorum.js';
import { describeCutOff } from './tolerance.js';

export type TransferTarget = { readonly ok: true; readonly id: number } | { readonly ok: false; readonly text: string };

/** Chooses the voter to transfer leadership to. `notIds` excludes voters, such as those about to be removed. */
export function pickTransferTarget(view: ClusterView, notIds: readonly number[] = []): TransferTarget {
  const voters = membersInRole(view, MemberRole.Voter);
  const able = voters.filter(
    ({ id, answers, recovering, replication }) =>
      id !== view.leaderId && !notIds.includes(id) && answers && !recovering && replication === 'replicate',
  );
  if (able.length === 0) return { ok: false, text: 'no other voter answers and replicates' };
  const missing = (voter: MemberView): number => cutOffFrom(voter, followersOf(view)).length;
  const spare = Math.max(0, voters.filter(countsNow).length - quorumSize(voters.length));
  const [best] = able
    .filter((voter) => missing(voter) <= spare)
    .sort((a, b) => Number(a.draining) - Number(b.draining) || missing(a) - missing(b) || b.match - a.match);
  return best === undefined ? { ok: false, text: 'no other voter reaches a quorum' } : { ok: true, id: best.id };
}

/** Refuses an operator's transfer of leadership that would cut a working voter off from the leader. */
export function checkTransfer(view: ClusterView, toId: number): CheckResult {
  const followers = followersOf(view);
  const target = followers.find(({ id }) => id === toId);
  const cutOff = target && describeCutOff(target, followers);
  return cutOff === undefined ? ALLOWED : refuse('unhealthy', `${cutOff}; fix that link, or choose another leader`);
}

/** A voter that answers reaches the leader, whatever it has reported before. */
function followersOf(view: ClusterView): MemberView[] {
  return membersInRole(view, MemberRole.Voter).filter(({ id }) => id !== view.leaderId);
}
