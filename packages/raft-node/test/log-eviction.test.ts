import type { Status } from '@understudy/raft-core';
import { expect, test, vi } from 'vitest';
import { LogEviction } from '../src/log/log-eviction.js';
import { VirtualCluster } from '../src/testing/index.js';

/** The evicted index after each tick. */
function evictions(ticks: readonly { applied: number; matches: readonly number[] }[]): number[] {
  let evicted = 0;
  let progress: readonly { match: number }[] = [];
  const evictThrough = (index: number): void => {
    evicted = index;
  };
  const eviction = new LogEviction({ evictThrough }, { status: () => ({ progress }) as Status });
  return ticks.map(({ applied, matches }) => {
    progress = matches.map((match) => ({ match }));
    eviction.tick(applied);
    return evicted;
  });
}

test('a follower evicts entries one tick after it has applied them', () => {
  expect(evictions([5, 9, 9].map((applied) => ({ applied, matches: [] })))).toEqual([0, 5, 9]);
});

test('a leader keeps entries until its slowest member has them, and then evicts them without a new write', () => {
  expect(evictions([2, 2, 2, 9].map((slowest) => ({ applied: 9, matches: [9, slowest, 9] })))).toEqual([0, 2, 2, 9]);
});

test('a running member tells its log which entries it has applied', () => {
  const cluster = new VirtualCluster();
  cluster.bootstrap([1, 2, 3]);
  const leader = cluster.elect();
  const evictThrough = vi.fn();
  Object.assign(leader.log, { evictThrough });
  cluster.settle(cluster.propose(leader.id, 'a'));
  cluster.time.run(500);
  expect(evictThrough).toHaveBeenLastCalledWith(leader.core.applied);
});
