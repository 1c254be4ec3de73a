import { ConfChangeTransition, ConfChangeType, RawNode } from '@understudy/raft-core';
import { describe, expect, test, vi } from 'vitest';
import { VirtualCluster } from '../src/testing/index.js';

const KIB = 1024;

const join = (...ids: number[]) => ({
  transition: ConfChangeTransition.Auto,
  changes: ids.map((nodeId) => ({ type: ConfChangeType.AddLearnerNode, nodeId })),
  context: new Uint8Array(0),
});

/** A leader of three with 100 entries of 4 KiB, of which its log keeps `keepEntries`. */
function large(keepEntries: number, node: ConstructorParameters<typeof VirtualCluster>[0] = {}) {
  const cluster = new VirtualCluster({
    ...node,
    node: { snapshotEntries: 20, flushEntries: 5, keepEntries, ...node.node },
  });
  cluster.bootstrap([1, 2, 3]);
  const leader = cluster.elect();
  for (let i = 0; i < 100; i++) cluster.settle(cluster.propose(leader.id, `${i} ${'x'.repeat(4 * KIB)}`));
  cluster.time.run(500);
  return { cluster, leader };
}

describe('a learner that joins', () => {
  test('by snapshot is sent it no faster than the budget allows, and its progress shows', () => {
    const slow = { learnerBytesPerSecond: 128 * KIB, learnerMinBytesPerSecond: 64 * KIB };
    const { cluster, leader } = large(2, { node: slow });
    cluster.start(4);
    cluster.settle(cluster.changeMembership(leader.id, join(4)));
    const peer = () => leader.core.status().peers.find(({ id }) => id === 4);
    expect(cluster.time.runUntil(() => (peer()?.snapshot?.sentBytes ?? 0) > 0, 5_000)).toBe(true);
    const began = cluster.time.now;
    const { totalBytes = 0 } = peer()?.snapshot ?? {};
    expect(totalBytes).toBeGreaterThan(400 * KIB);
    cluster.time.run(1_000);
    const { sentBytes = 0 } = peer()?.snapshot ?? {};
    expect(sentBytes).toBeGreaterThan(64 * KIB);
    expect(sentBytes).toBeLessThan(200 * KIB);
    expect(cluster.time.runUntil(() => cluster.member(4).snapshotsInstalled === 1, 20_000)).toBe(true);
    expect(cluster.time.now - began).toBeGreaterThan(2_500);
    cluster.time.run(300);
    expect(peer()).toMatchObject({ snapshot: null, lag: 0, isLearner: true });
  });

  test('by snapshot answers a waiting read once it has the data, without waiting for a retry', () => {
    const { cluster, leader } = large(2, { node: { learnerBytesPerSecond: 256 * KIB, readRetryMs: 60_000 } });
    const learner = cluster.start(4);
    cluster.settle(cluster.changeMembership(leader.id, join(4)));
    expect(cluster.time.runUntil(() => learner.core.status().leader === leader.id, 5_000)).toBe(true);
    const read = cluster.read(4, 20_000);
    expect(learner.snapshotsInstalled).toBe(0);
    expect(cluster.settle(read, 30_000)).toMatchObject({ error: null, value: leader.core.status().lastIndex });
  });

  test('by log is held to the budget too, while voters are not, and has everything in the end', () => {
    const slow = { learnerBytesPerSecond: 128 * KIB, learnerMinBytesPerSecond: 64 * KIB };
    const { cluster, leader } = large(500, { node: { ...slow, maxAppendBytes: 16 * KIB, maxInflightBytes: 32 * KIB } });
    const follower = [1, 2, 3].find((id) => id !== leader.id) as number;
    cluster.start(4);
    cluster.settle(cluster.changeMembership(leader.id, join(4)));
    cluster.time.run(1_000);
    expect(cluster.member(4).machine.list.length).toBeLessThan(80);
    cluster.settle(cluster.propose(leader.id, 'live'));
    cluster.time.run(100);
    expect(cluster.member(follower).machine.list.at(-1)).toBe('live');
    const caughtUp = () => cluster.member(4).machine.list.length === 101;
    expect(cluster.time.runUntil(caughtUp, 20_000)).toBe(true);
    expect(cluster.member(4).snapshotsInstalled).toBe(0);
  });

  test('by log gets all that the budget has, and not one append at each look', () => {
    const rate = { learnerBytesPerSecond: 512 * KIB, learnerMinBytesPerSecond: 64 * KIB };
    const { cluster, leader } = large(500, { node: { ...rate, maxAppendBytes: 8 * KIB, maxInflightBytes: 16 * KIB } });
    cluster.start(4);
    cluster.settle(cluster.changeMembership(leader.id, join(4)));
    const began = cluster.time.now;
    const caughtUp = () => cluster.member(4).machine.list.length === 100;
    expect(cluster.time.runUntil(caughtUp, 20_000)).toBe(true);
    // 400 KiB, and half as much for the work that a hundred entries are.
    expect(cluster.time.now - began).toBeLessThan(2_200);
    expect(cluster.time.now - began).toBeGreaterThan(600);
  });

  test('by log gets it in pieces, between the writes of others', () => {
    const rate = { learnerBytesPerSecond: 4_096 * KIB, learnerMinBytesPerSecond: 4_096 * KIB };
    const { cluster, leader } = large(500, { node: rate });
    cluster.start(4);
    cluster.settle(cluster.changeMembership(leader.id, join(4)));
    const allowed = vi.spyOn(RawNode.prototype, 'allowCatchUp');
    const caughtUp = () => cluster.member(4).machine.list.length >= 100;
    while (!caughtUp()) {
      cluster.propose(leader.id, 'live');
      cluster.time.run(2);
    }
    const pieces = allowed.mock.calls.map(([, bytes]) => bytes).filter((bytes) => bytes > 0);
    allowed.mockRestore();
    // Of 400 KiB, which one tick allows.
    expect(pieces.length).toBeGreaterThan(10);
    expect(Math.max(...pieces)).toBe(32 * KIB);
  });

  test('is not held up once it keeps up', () => {
    const slow = { learnerBytesPerSecond: 64 * KIB, learnerMinBytesPerSecond: 64 * KIB };
    const { cluster, leader } = large(500, { node: slow });
    cluster.start(4);
    cluster.settle(cluster.changeMembership(leader.id, join(4)));
    expect(cluster.time.runUntil(() => cluster.member(4).machine.list.length === 100, 60_000)).toBe(true);
    cluster.time.run(10_000);
    // Live entries, more of them than the budget has in a second.
    for (let i = 0; i < 30; i++) {
      cluster.settle(cluster.propose(leader.id, `more ${'y'.repeat(8 * KIB)}`));
      cluster.time.run(20);
      expect(leader.core.status().peers.find(({ id }) => id === 4)?.lag).toBe(0);
    }
  });

  test('goes slower while the commits of the leader are slow', () => {
    const rate = { learnerBytesPerSecond: 512 * KIB, learnerMinBytesPerSecond: 64 * KIB };
    const sentAfter = (busy: boolean): number => {
      const { cluster, leader } = large(2, { node: rate });
      const wait = join(4);
      cluster.start(4);
      cluster.settle(cluster.changeMembership(leader.id, wait));
      const peer = () => leader.core.status().peers.find(({ id }) => id === 4);
      cluster.time.runUntil(() => (peer()?.snapshot?.sentBytes ?? 0) > 0, 5_000);
      // Followers whose disks hang hold up every commit.
      for (const { id } of [1, 2, 3].map((other) => cluster.member(other))) {
        if (id !== leader.id) cluster.member(id).diskStalled = busy;
      }
      cluster.propose(leader.id, 'waits');
      cluster.time.run(600);
      return peer()?.snapshot?.sentBytes ?? Number.MAX_SAFE_INTEGER;
    };
    expect(sentAfter(true)).toBeLessThan(sentAfter(false) * 0.7);
  });

  test('goes slower while commits take longer than before it came, unless a voter is silent', () => {
    const rate = { learnerBytesPerSecond: 512 * KIB, learnerMinBytesPerSecond: 64 * KIB };
    const sentBy = (silent: boolean): number => {
      const { cluster, leader } = large(2, { node: rate });
      const [one, other] = [1, 2, 3].filter((id) => id !== leader.id).map((id) => cluster.member(id));
      if (one === undefined || other === undefined) throw new Error('no followers');
      if (silent) cluster.crash(other.id);
      cluster.time.run(3_000);
      cluster.start(4);
      cluster.settle(cluster.changeMembership(leader.id, join(4)));
      const peer = () => leader.core.status().peers.find(({ id }) => id === 4);
      expect(cluster.time.runUntil(() => (peer()?.snapshot?.sentBytes ?? 0) > 0, 5_000)).toBe(true);
      const before = peer()?.snapshot?.sentBytes ?? 0;
      // Well below the limit of 50 ms.
      for (let i = 0; i < 20; i++) {
        one.diskStalled = true;
        other.diskStalled = true;
        const write = cluster.propose(leader.id, 'waits');
        cluster.time.run(30);
        one.diskStalled = false;
        other.diskStalled = false;
        cluster.settle(write);
      }
      return (peer()?.snapshot?.sentBytes ?? Number.MAX_SAFE_INTEGER) - before;
    };
    expect(sentBy(false)).toBeLessThan(sentBy(true) * 0.7);
  });

  test('waits while another is sent its snapshot, unless two at a time are allowed', () => {
    for (const maxLearnerSnapshots of [1, 2]) {
      const { cluster, leader } = large(2, { node: { maxLearnerSnapshots }, latencyMs: 20 });
      for (const id of [4, 5]) cluster.start(id);
      cluster.settle(cluster.changeMembership(leader.id, join(4, 5)));
      let most = 0;
      const bothThere = () => {
        most = Math.max(most, leader.core.status().sendingSnapshots);
        return [4, 5].every((id) => cluster.member(id).snapshotsInstalled === 1);
      };
      expect(cluster.time.runUntil(bothThere, 20_000)).toBe(true);
      expect(most).toBe(maxLearnerSnapshots);
    }
  });

  test('says for whom it waits, and begins at once when it becomes urgent', () => {
    const { cluster, leader } = large(2, { node: { learnerBytesPerSecond: 128 * KIB } });
    const peer = (id: number) => leader.core.status().peers.find((one) => one.id === id);
    for (const id of [4, 5]) {
      cluster.start(id);
      cluster.settle(cluster.changeMembership(leader.id, join(id)));
      cluster.time.run(300);
    }
    expect([peer(4)?.state, peer(5)?.state, peer(5)?.waitsForId]).toEqual(['snapshot', 'probe', 4]);
    leader.core.prioritizeLearners([5]);
    cluster.time.run(300);
    expect([peer(4)?.state, peer(5)?.state, peer(5)?.waitsForId]).toEqual(['snapshot', 'snapshot', 0]);
    expect(leader.core.maxQueueDelayMs(5, 'snapshot')).toBeGreaterThan(leader.core.maxQueueDelayMs(4, 'snapshot'));
    expect(cluster.time.runUntil(() => [4, 5].every((id) => peer(id)?.lag === 0), 20_000)).toBe(true);
  });

  test('has a limit on its queue in the network until it has caught up, unlike a voter that keeps up', () => {
    const { cluster, leader } = large(1_000, { node: { learnerBytesPerSecond: 128 * KIB } });
    const isLimited = (id: number) => Number.isFinite(leader.core.maxQueueDelayMs(id, 'bulk'));
    cluster.start(4);
    cluster.settle(cluster.changeMembership(leader.id, join(4)));
    cluster.time.run(1_000);
    expect([1, 2, 3, 4].filter(isLimited)).toEqual([4]);
    cluster.time.run(10_000);
    expect(isLimited(4)).toBe(false);
  });
});
