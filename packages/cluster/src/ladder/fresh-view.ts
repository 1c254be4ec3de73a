/** The leader's view counts an answer for an election timeout. Whoever is about to stop a machine needs to know better. */

import { setTimeout } from 'node:timers/promises';
import type { ClusterView } from '@understudy/membership';
import type { MemberSettings } from '../member/local-member.js';
import type { ClusterMember } from '../member/start-member.js';
import type { LadderExecutor } from './executor.js';

/** An answer that was on its way at the call has arrived by the second tick, a whole heartbeat interval later. */
const TICKS_IN_FLIGHT = 2;

/** The leader's view, in which only those members answer that have done so in this time. */
export function answeredWithin(view: ClusterView, node: ClusterMember['node'], maxAgeMs: number): ClusterView {
  const { peers } = node.status();
  return withAnswersOf(view, (id) => (peers.find((peer) => peer.id === id)?.answeredMs ?? Infinity) <= maxAgeMs);
}

function withAnswersOf(view: ClusterView, counts: (id: number) => boolean): ClusterView {
  const members = view.members.map((one) =>
    one.id === view.leaderId || counts(one.id) ? one : { ...one, answers: false },
  );
  return { ...view, members };
}

/** Resolves with a view in which only those members answer that have done so since this call. */
export async function freshView(
  { node, transport }: ClusterMember,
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
      const view = withAnswersOf(executor.view(), (id) => transport.peerStatus(id)?.connected === true);
      const fresh = answeredWithin(view, node, (ticks - TICKS_IN_FLIGHT) * heartbeatIntervalMs);
      const isAwaited = view.members.some(({ answers }, at) => answers && !fresh.members[at]?.answers);
      if (!isAwaited || performance.now() >= untilMs) return fresh;
      await setTimeout(heartbeatIntervalMs / 2);
    }
  } finally {
    node.off('tick', count);
  }
}
