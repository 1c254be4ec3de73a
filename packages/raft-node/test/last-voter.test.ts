import { type ConfChange, ConfChangeTransition, ConfChangeType, LEAVE_JOINT } from '@understudy/raft-core';
import { describe, expect, test } from 'vitest';
import { VirtualCluster } from '../src/testing/index.js';

const { AddNode, AddLearnerNode, RemoveNode } = ConfChangeType;
const { Auto, JointExplicit, JointImplicit } = ConfChangeTransition;

function change(transition: ConfChangeTransition, ...changes: [ConfChangeType, number][]): ConfChange {
  return { transition, changes: changes.map(([type, nodeId]) => ({ type, nodeId })), context: new Uint8Array(0) };
}

/** Member 1 leads. The logs lose every write that need not be synced, as the contract allows. */
function led(ids: readonly number[]): VirtualCluster {
  const cluster = new VirtualCluster();
  cluster.bootstrap(ids);
  for (const { log } of cluster.members.values()) {
    const append = log.append.bind(log);
    log.append = (write, done) => (write.mustSync ? append(write, done) : done(null));
  }
  cluster.settle(cluster.transfer(cluster.elect().id, 1));
  cluster.time.run(500);
  return cluster;
}

/** Member 1 proposes once a millisecond, so that the logs differ whenever a fault comes. */
function write(cluster: VirtualCluster, durationMs: number): void {
  for (let ms = 0; ms < durationMs; ms++) {
    cluster.propose(1, 'x');
    cluster.time.run(1);
  }
}

function expectLeader(cluster: VirtualCluster): void {
  cluster.time.run(15_000);
  expect(cluster.leader).not.toBeNull();
  expect(cluster.settle(cluster.propose(cluster.leader?.id ?? 0, 'on')).error).toBeNull();
}

describe.each([
  ['a removal', Auto, RemoveNode],
  ['a demotion', Auto, AddLearnerNode],
  ['a joint removal', JointImplicit, RemoveNode],
  ['a joint demotion', JointImplicit, AddLearnerNode],
])('two voters become one by %s', (_title, transition, type) => {
  test('once it is applied, the last voter restarts without the other', () => {
    const cluster = led([1, 2]);
    const { core } = cluster.member(1);
    cluster.changeMembership(1, change(transition, [type, 2]));
    cluster.time.runUntil(() => core.confState.voters.length + core.confState.votersOutgoing.length === 1, 1_000);
    for (const id of [1, 2]) cluster.crash(id);
    cluster.start(1);
    expectLeader(cluster);
  });

  test('the leader does not apply it to itself, but hands over', () => {
    const cluster = led([1, 2]);
    const own = change(transition, [type, 1]);
    const { error } = cluster.settle(cluster.changeMembership(1, own));
    expect(error).toMatchObject({ code: 'not-leader', outcome: 'not-applied' });
    cluster.settle(cluster.read(2));
    expect(cluster.settle(cluster.changeMembership(2, own)).value?.voters).toEqual([2]);
  });

  test('there is a leader again whenever the disk of the last voter stalls before a crash', () => {
    for (let stallAtMs = 0; stallAtMs < 16; stallAtMs++) {
      const cluster = led([1, 2]);
      cluster.changeMembership(1, change(transition, [type, 2]));
      write(cluster, stallAtMs);
      cluster.member(1).diskStalled = true;
      write(cluster, 15);
      cluster.crash(1);
      cluster.start(1);
      expectLeader(cluster);
    }
  });
});

test.each([2, 3])('a leader that is removed together with member %i hands over to the voter that stays', (other) => {
  const cluster = led([1, 2, 3]);
  cluster.settle(cluster.changeMembership(1, change(Auto, [RemoveNode, 1], [RemoveNode, other])));
  expect(cluster.leader?.id).toBe(5 - other);
});

test('an outgoing leader hands over before the joint configuration is left', () => {
  const cluster = led([1, 2]);
  cluster.settle(cluster.changeMembership(1, change(JointExplicit, [RemoveNode, 2])));
  cluster.member(1).diskStalled = true;
  write(cluster, 20);
  cluster.crash(1);
  cluster.start(1);
  expect(cluster.elect().id).toBe(2);
  cluster.settle(cluster.read(2));
  expect(cluster.settle(cluster.changeMembership(2, LEAVE_JOINT)).error?.code).toBe('not-leader');
  expect(cluster.leader?.id).toBe(1);
});

test('a handover that fails has not applied the change', () => {
  const cluster = led([1, 2]);
  cluster.cut(1, 2);
  const { error } = cluster.settle(cluster.changeMembership(1, change(Auto, [RemoveNode, 1]), 200));
  expect(error).toMatchObject({ code: 'timeout', outcome: 'not-applied' });
});

test('the only voter is replaced in one step, whenever the link fails meanwhile', () => {
  for (let cutAtMs = 0; cutAtMs < 16; cutAtMs++) {
    const cluster = led([1]);
    cluster.start(2);
    cluster.settle(cluster.changeMembership(1, change(Auto, [AddLearnerNode, 2])));
    cluster.time.run(500);
    cluster.changeMembership(1, change(Auto, [AddNode, 2], [RemoveNode, 1]));
    write(cluster, cutAtMs);
    cluster.cut(1, 2);
    write(cluster, 15);
    cluster.heal();
    expectLeader(cluster);
    expect(cluster.leader?.id).toBe(2);
  }
});
