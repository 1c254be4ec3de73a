import { setTimeout } from 'node:timers/promises';
import { ConfChangeTransition, ConfChangeType, type RaftNode } from '@understudy/raft-node';

export async function replace(leader: RaftNode<number>, lostId: number, newId: number, signal: AbortSignal) {
  const change = (type: ConfChangeType, nodeId: number) =>
    leader.changeMembership({
      transition: ConfChangeTransition.Auto,
      changes: [{ type, nodeId }],
      context: new Uint8Array(),
    });
  const index = await leader.readBarrier();
  const hasCaughtUp = () => leader.status().peers.some(({ id, match }) => id === newId && match >= index);
  await change(ConfChangeType.RemoveNode, lostId);
  await change(ConfChangeType.AddLearnerNode, newId);
  while (!hasCaughtUp()) await setTimeout(100, null, { signal });
  await change(ConfChangeType.AddNode, newId);
}
