import { expect, test } from 'vitest';
import { VirtualCluster } from '../src/testing/index.js';

function three() {
  const cluster = new VirtualCluster();
  cluster.bootstrap([1, 2, 3]);
  const leader = cluster.elect();
  cluster.settle(cluster.propose(leader.id, 'first'));
  const [sick, well] = [1, 2, 3].filter((id) => id !== leader.id) as [number, number];
  const seen = (id: number) => leader.core.status().peers.find((peer) => peer.id === id);
  return { cluster, leader, sick: cluster.member(sick), well: cluster.member(well), seen };
}

test('the leader learns of a fault, and of its end, with the next heartbeat', () => {
  const { cluster, sick, well, seen } = three();
  sick.core.fault = 3;
  cluster.time.run(150);
  expect([seen(sick.id)?.fault, seen(well.id)?.fault]).toEqual([3, 0]);
  sick.core.fault = 0;
  cluster.time.run(150);
  expect(seen(sick.id)?.fault).toBe(0);
});

test('leadership is not transferred to a member with a fault', () => {
  const { cluster, leader, sick, well } = three();
  sick.core.fault = 1;
  cluster.time.run(150);
  expect(cluster.settle(cluster.transfer(leader.id, sick.id)).error).toMatchObject({ code: 'invalid-target' });
  well.core.fault = 1;
  cluster.time.run(150);
  expect(cluster.settle(cluster.transfer(leader.id, 'any')).error).toMatchObject({ code: 'invalid-target' });
  well.core.fault = 0;
  cluster.time.run(150);
  expect(cluster.settle(cluster.transfer(leader.id, 'any')).value).toBe(well.id);
});

test('an operator may name a member with a fault if all others have one', () => {
  const { cluster, leader, sick, well } = three();
  sick.core.fault = 1;
  well.core.fault = 1;
  cluster.time.run(150);
  expect(cluster.settle(cluster.transfer(leader.id, sick.id)).value).toBe(sick.id);
});

test('the leader sees for how long a member answers without acknowledging an entry', () => {
  const { cluster, leader, sick, well, seen } = three();
  sick.diskStalled = true;
  cluster.time.run(3000);
  expect(seen(sick.id)?.unacknowledgedMs).toBe(0);
  cluster.settle(cluster.propose(leader.id, 'second'));
  cluster.time.run(3000);
  expect(seen(sick.id)?.unacknowledgedMs).toBeGreaterThan(2500);
  expect(seen(well.id)?.unacknowledgedMs).toBe(0);
  sick.diskStalled = false;
  cluster.time.run(300);
  expect(seen(sick.id)?.unacknowledgedMs).toBe(0);
});

test('a voter is behind only if the others have committed without it', () => {
  const { cluster, leader, sick, well, seen } = three();
  sick.diskStalled = true;
  well.diskStalled = true;
  cluster.propose(leader.id, 'second');
  cluster.time.run(2000);
  expect(seen(sick.id)?.behindMs).toBe(0);
  expect(leader.core.status().uncommittedMs).toBeGreaterThan(1500);
  well.diskStalled = false;
  cluster.time.run(1000);
  expect(seen(sick.id)?.behindMs).toBeGreaterThan(500);
  expect(seen(sick.id)?.behindMs).toBeLessThanOrEqual(1000);
  expect([seen(well.id)?.behindMs, leader.core.status().uncommittedMs]).toEqual([0, 0]);
});

test('the leader stays if all disks stall, and its own recovers last', () => {
  const { cluster, leader, sick, well } = three();
  for (const member of [leader, sick, well]) member.diskStalled = true;
  cluster.propose(leader.id, 'second');
  cluster.time.run(2000);
  for (const member of [sick, well]) member.diskStalled = false;
  cluster.time.run(500);
  leader.diskStalled = false;
  cluster.time.run(500);
  expect(well.core.status().leader).toBe(leader.id);
});
