/** The liveness properties of the ladder: work that must not stay open once nothing else happens. */
import { type ClusterView, type HoldReason, type Plan, type Policy, takesPlaceOf } from '@understudy/membership';
import { votersOf } from './action-checks.js';

/** Lists the repairs that are possible and not done. */
export function openRepairs(view: ClusterView, { holds }: Plan, policy: Policy): string[] {
  if (policy.paused || !policy.autoPromote.size || !policy.autoPromote.failover) return [];
  const voters = votersOf(view);
  const staying = voters.filter(({ draining }) => !draining);
  const healthy = staying.filter(({ answers }) => answers).length;
  const wanted = policy.activeSize === 'auto' ? staying.length : policy.activeSize;
  const learners = view.members.filter(({ role }) => role === 'learner');
  const able = learners.filter(
    ({ promotion, answers, draining }) => promotion === 'auto' && answers && !draining,
  ).length;
  const fit = view.standbys.filter(({ connected, drained }) => connected && !drained).length;
  const isFull = learners.filter(({ answers }) => answers).length >= policy.maxLearners;
  const candidates = able + (isFull ? 0 : fit);
  const why = JSON.stringify(holds.map(({ text }) => text));
  const left: string[] = [];
  if (healthy < wanted && candidates > 0 && (voters.length > 1 || candidates > 1)) {
    left.push(`a voter is missing beside ${candidates} that could take its place: ${healthy} of ${wanted}; ${why}`);
  }
  // A pinned voter keeps three from becoming one, and no place is free for a fourth.
  const keepsTwo = staying.length === 2 && staying.some(({ pinned }) => pinned);
  const isExplained = keepsTwo && holds.some(({ reason }) => reason === 'two-voters');
  if (voters.some(({ draining }) => draining) && candidates > 0 && healthy >= wanted && !isExplained) {
    left.push(`a voter is drained, and still there: ${why}`);
  }
  return left;
}

/**
 * Lists the accepted commands that are still open. The plan may hold one back if too few voters would be left, since a
 * later command has removed one or a member has lost its data.
 */
export function openCommands({ members }: ClusterView, { holds }: Plan): string[] {
  const voters = members.filter(({ role }) => role === 'voter');
  const isHeldBy = (id: number, why: HoldReason): boolean =>
    holds.some(({ memberId, reason }) => memberId === id && reason === why);
  const open = members.flatMap((member): { readonly of: number; readonly text: string }[] => {
    if (member.draining) return [{ of: member.id, text: `${member.name} is drained and still a ${member.role}` }];
    const old = voters.find(({ id }) => id === member.replaces);
    if (old === undefined || !takesPlaceOf(member, old) || isHeldBy(member.id, 'silent')) return [];
    return [{ of: old.id, text: `${member.name} has not replaced ${old.name}` }];
  });
  // An only voter waits for another one: what was to take its place may have been taken out since.
  const mayBeHeld = (id: number): boolean =>
    (voters.length === 1 && isHeldBy(id, 'slack')) ||
    (voters.length === 3 && isHeldBy(id, 'two-voters')) ||
    (voters.some(({ answers }) => !answers) && isHeldBy(id, 'slack'));
  const why = JSON.stringify(holds.map(({ text }) => text));
  return open.filter(({ of }) => !mayBeHeld(of)).map(({ text }) => `${text}: ${why}`);
}
