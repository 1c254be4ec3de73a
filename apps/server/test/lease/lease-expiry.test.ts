import { commands } from '@understudy/state-machine';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { LeaseCluster } from './lease-cluster.js';

const MINUTE_MS = 60_000;
const HOUR = 3600;
const LEASE = 1n;

const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);
const left = ({ leader }: LeaseCluster) => leader.state.mvcc.lessor.remaining(LEASE, performance.now());
const leases = ({ leader }: LeaseCluster) => leader.state.mvcc.leaseIds();

async function withLeases(ttl: number, count = 1, version = 3, size = 3): Promise<LeaseCluster> {
  const cluster = await LeaseCluster.start(version, size);
  for (let id = 1n; id <= count; id++) cluster.commit(commands.leaseGrant, { id, ttl });
  return cluster;
}

/** Changes the leader after each `tenureMs` until no lease is left, or `limitMs` is over. Returns the time. */
async function rotate(cluster: LeaseCluster, tenureMs: number, limitMs: number, restarts = false): Promise<number> {
  const beganMs = performance.now();
  for (let next = 1; ; next++) {
    for (let ledMs = 0; ledMs < tenureMs; ledMs += 100) {
      const passedMs = performance.now() - beganMs;
      if (leases(cluster).length === 0 || passedMs > limitMs) return passedMs;
      await pass(100);
    }
    if (restarts) await cluster.restart(next % cluster.members.length);
    cluster.elect(next % cluster.members.length);
  }
}

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => vi.useRealTimers());

it.each([
  [2, 100],
  [2, 1900],
  [10, 300],
  [10, 9900],
  [60, 1000],
  [60, 23_000],
])(
  'a lease of %i s ends within three times that, and not early, if the leader changes every %i ms',
  async (ttl, ms) => {
    const endedMs = await rotate(await withLeases(ttl), ms, 3000 * ttl);
    expect(endedMs).toBeGreaterThanOrEqual(1000 * ttl);
    expect(endedMs).toBeLessThanOrEqual(3000 * ttl);
  },
);

it.each([2500, 7000, 29_000])('a lease also ends if the only member restarts every %i ms', async (ms) => {
  const endedMs = await rotate(await withLeases(30, 1, 3, 1), ms, 90_000, true);
  expect(endedMs).toBeGreaterThanOrEqual(30_000);
  expect(endedMs).toBeLessThanOrEqual(90_000);
});

it.each([300, 1700, 6000])('a lease lasts from its last renewal, if the leader changes every %i ms', async (ms) => {
  const cluster = await withLeases(10);
  for (let renewals = 0; renewals < 6; renewals++) {
    await rotate(cluster, ms, 9700);
    cluster.renew([LEASE]);
    await pass(20);
    expect(cluster.renew([LEASE])).toEqual([10]);
    cluster.elect(0);
  }
});

it('time without a leader does not count', async () => {
  const cluster = await withLeases(10);
  cluster.elect(1);
  await pass(2000);
  cluster.elect(null);
  await pass(MINUTE_MS);
  cluster.elect(2);
  expect(left(cluster)).toBeGreaterThanOrEqual(8);
});

it('many leases end in time too, for few entries besides their revocations', {
  tags: ['slow'],
  timeout: 60_000,
}, async () => {
  const count = 20_000;
  const cluster = await withLeases(5, count, 3, 2);
  expect(await rotate(cluster, 2000, 15_000)).toBeLessThanOrEqual(15_000);
  expect(cluster.log.length - 2 * count).toBeLessThan(200);
});

it('leases that are renewed cost no entry, also at a single change of the leader', async () => {
  const cluster = await withLeases(30, 50);
  for (let round = 0; round < 12; round++) {
    await pass(10_000);
    cluster.renew(leases(cluster));
    if (round === 5) cluster.elect(1);
  }
  expect([leases(cluster).length, cluster.log.length]).toEqual([50, 50]);
});

it('after a single change of leader, the renewal of a short lease waits for no entry', async () => {
  const cluster = await withLeases(5);
  for (let round = 0; round < 4; round++) {
    await pass(1500);
    cluster.renew([LEASE]);
  }
  cluster.elect(1);
  await pass(500);
  expect(cluster.renew([LEASE])).toEqual([5]);
});

it('a lease that is too short to wait gets its checkpoint at once', async () => {
  const cluster = await withLeases(2);
  await pass(1000);
  cluster.renew([LEASE]);
  await pass(1900);
  cluster.elect(1);
  await pass(100);
  expect(cluster.leader.state.mvcc.lease(LEASE)?.remainingTtl).toBe(2);
});

it('renewals that clear checkpoints share their entries', async () => {
  const cluster = await withLeases(30, 2000);
  cluster.elect(1);
  await pass(100);
  const before = cluster.log.length;
  cluster.renew(leases(cluster));
  await pass(50);
  expect(cluster.log.length - before).toBe(1);
  expect(cluster.leader.state.mvcc.lease(500n)?.remainingTtl).toBe(0);
});

it('the checkpoints of a leader that was replaced do not reach the log', async () => {
  const cluster = await withLeases(10);
  cluster.elect(1);
  cluster.elect(null);
  await pass(1000);
  expect(cluster.log).toHaveLength(1);
});

it('a new leader continues a long lease from its last checkpoint, which a renewal clears', async () => {
  const cluster = await withLeases(HOUR);
  await pass(7 * MINUTE_MS);
  cluster.elect(1);
  expect(left(cluster)).toBeLessThanOrEqual(HOUR - 7 * 60 + 3);
  expect(left(cluster)).toBeGreaterThanOrEqual(HOUR - 7 * 60);
  expect(cluster.renew([LEASE])).toEqual([null]);
  await pass(50);
  expect(cluster.renew([LEASE])).toEqual([HOUR]);
  cluster.elect(2);
  expect(left(cluster)).toBeGreaterThanOrEqual(HOUR);
});

it('a cluster of the first version gets no checkpoints, and its leases are renewed all the same', async () => {
  const cluster = await withLeases(HOUR, 1, 1);
  cluster.elect(1);
  await pass(6 * MINUTE_MS);
  expect(cluster.renew([LEASE])).toEqual([HOUR]);
  expect(cluster.log).toHaveLength(1);
});

it('a new leader takes over the leases once an entry of its term is applied', async () => {
  const cluster = await withLeases(HOUR);
  cluster.elect(1, false);
  const { state, node } = cluster.leader;
  expect(state.mvcc.lessor.primary).toBe(false);
  state.applied.term = node.term;
  await pass(1000);
  expect(state.mvcc.lessor.primary).toBe(true);
});
