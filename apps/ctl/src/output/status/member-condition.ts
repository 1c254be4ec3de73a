// How a member keeps up with its leader, as the leader sees it.
import type { LadderMember } from '@understudy/protocol';
import { age } from './screen.js';

/** Null if the member is in sync. */
export function outOfSync(member: LadderMember): string | null {
  const { started, answers, silentMs, replication, snapshotSent, snapshotSize, recovering, closeMs, lag } = member;
  if (member.fault) return member.fault.replaceAll('-', ' ');
  if (replication === 'snapshot' && (answers || snapshotSent > 0)) {
    // The size is an estimate.
    return snapshotSize === 0
      ? 'snapshot'
      : `snapshot ${Math.min(99, Math.floor((100 * snapshotSent) / snapshotSize))}%`;
  }
  if (!answers) return started ? `unreachable for ${age(silentMs)}` : 'not started';
  if (member.waitsFor) return `copies after ${member.waitsFor}`;
  if (recovering) return 'recovering';
  if (member.slow) return 'slow';
  return member.isLeader || closeMs > 0 || lag === 0 ? null : 'catching up';
}
