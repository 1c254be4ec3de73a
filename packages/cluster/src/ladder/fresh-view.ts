/** Stricter versions of the leader's view, for whoever is about to stop a machine. */

import type { ClusterView } from '@understudy/membership';
import type { LocalMember } from '../member/local-member.js';
import type { LadderExecutor } from './executor.js';
import { RollCall } from './roll-call.js';

/** The leader's view, in which only those members answer that have done so in this time. */
export function answeredWithin(view: ClusterView, node: LocalMember['node'], maxAgeMs: number): ClusterView {
  const { peers } = node.status();
  const counts = (id: number): boolean => (peers.find((peer) => peer.id === id)?.answeredMs ?? Infinity) <= maxAgeMs;
  const members = view.members.map((one) =>
    one.id === view.leaderId || counts(one.id) ? one : { ...one, answers: false },
  );
  return { ...view, members };
}

/**
 * Resolves with a view in which only those members answer that have done so since this call; with null if this
 * leadership has ended meanwhile. It does not wait for a member without a connection.
 */
export async function freshView(
  member: LocalMember,
  executor: Pick<LadderExecutor, 'view'>,
  isConnected: (id: number) => boolean,
): Promise<ClusterView | null> {
  const rollCall = new RollCall(member);
  await rollCall.until(() => !member.state.members.list().some(({ id }) => rollCall.isAwaited(id) && isConnected(id)));
  return rollCall.isValid ? rollCall.applyTo(executor.view()) : null;
}
