/** The leader's view counts an answer for an election timeout. Whoever is about to stop a machine needs to know better. */

import { setTimeout } from 'node:timers/promises';
import type { ClusterView } from '@understudy/membership';
import type { LadderExecutor } from '../ladder/executor.js';
import type { MemberSettings } from '../member/local-member.js';
import type { ClusterMember } from '../member/start-member.js';

/** An answer that was on its way at the call has arrived by the second tick, a whole heartbeat interval later. */
const TICKS_IN_FLIGHT = 2;

/** Resolves with a view in which only those members answer that have done so since this call. */
export async function freshView(
  { id: own, node, transport }: ClusterMember,
  executor: LadderExecutor,
  { heartbeatIntervalMs, electionTimeoutMs }: MemberSettings,
): Promise<ClusterView> {
  const untilMs = performance.now() + electionTimeoutMs;
  let ticks = 0;
  const count = (): void => {
    ticks += 1;
  };
  node.on('tick', count);
  try {
    for (;;) {
      const maxAgeMs = (ticks - TICKS_IN_FLIGHT) * heartbeatIntervalMs;
      const { peers } = node.status();
      const isConnected = (id: number): boolean => transport.peerStatus(id)?.connected === true;
      const isFresh = (id: number): boolean =>
        id === own || (isConnected(id) && (peers.find((peer) => peer.id === id)?.answeredMs ?? Infinity) <= maxAgeMs);
      const view = executor.view();
      const isAwaited = view.members.some(({ id, answers }) => answers && isConnected(id) && !isFresh(id));
      if (!isAwaited || performance.now() >= untilMs)
        return { ...view, members: view.members.map((one) => (isFresh(one.id) ? one : { ...one, answers: false })) };
      await setTimeout(heartbeatIntervalMs / 2);
    }
  } finally {
    node.off('tick', count);
  }
}
