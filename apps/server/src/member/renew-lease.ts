/** The renewal of a lease, which the log sees only if the time that the lease had left is stored. */
import type { Lessor } from '@understudy/mvcc';
import { commands } from '@understudy/state-machine';
import type { Member } from './member.js';

/**
 * Renews a lease on the leader, as its lessor does. If the time that it had left is stored, that is deleted first: the next
 * leader would end the lease before the time that its holder was promised. Rejects if that fails.
 */
export async function renewLease(member: Member, id: bigint): Promise<ReturnType<Lessor['renew']>> {
  const renewed = member.state.mvcc.lessor.renew(id, performance.now());
  if (renewed.ok && renewed.clearCheckpoint && member.supports(commands.checkpointLeases)) {
    await member.propose(commands.checkpointLeases, [{ id, remainingTtl: 0 }]);
  }
  return renewed;
}
