import { EventEmitter } from 'node:events';
import type { RaftNode } from '@understudy/raft-node';
import { expect, it, vi } from 'vitest';
import { LogReplay } from '../../src/member/log-replay.js';

/** Its log ends at 10. Each read barrier takes the next outcome; after the last one there is no leader. */
function nodeAt(appliedIndex: number, ...barriers: ('read' | 'no leader')[]) {
  const readBarrier = vi.fn(async () => {
    if (barriers.shift() !== 'read') throw new Error('no leader');
    return 12;
  });
  const status = () => ({ lastIndex: 10, recovering: null });
  return Object.assign(new EventEmitter(), { appliedIndex, status, readBarrier }) as unknown as RaftNode & {
    appliedIndex: number;
  };
}

it('ends when every committed entry of the log at the start is applied, without asking a leader', async () => {
  const node = nodeAt(9);
  const replay = new LogReplay(node, 5000);
  expect(replay.over).toBe(false);
  node.appliedIndex = 10;
  await replay.wait();
  expect(replay.over).toBe(true);
  expect(node.readBarrier).not.toHaveBeenCalled();
});

it('is over when a leader has answered, also if the end of the log was never committed', async () => {
  const node = nodeAt(7, 'no leader', 'read');
  const replay = new LogReplay(node, 60_000);
  const waiting = [replay.wait(), replay.wait()];
  await new Promise(setImmediate);
  expect(replay.over).toBe(false);
  node.emit('leader-change', { leader: 2, term: 3 } as never);
  await Promise.all(waiting);
  expect(replay.over).toBe(true);
  expect(node.readBarrier).toHaveBeenCalledTimes(2);
});

it('of a member without a log waits for a leader, since an empty state is no answer', async () => {
  const node = nodeAt(0, 'read');
  node.status = () => ({ lastIndex: 0, recovering: null }) as never;
  const replay = new LogReplay(node, 5000);
  expect(replay.over).toBe(false);
  await replay.wait();
  expect(node.readBarrier).toHaveBeenCalledOnce();
});

it('ends after its timeout if no leader answers', async () => {
  const replay = new LogReplay(nodeAt(7), 30);
  await replay.wait();
  expect(replay.over).toBe(true);
});
