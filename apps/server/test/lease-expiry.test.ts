import { EventEmitter } from 'node:events';
import { Mvcc } from '@understudy/mvcc';
import { ApplyCounts, applyCommand, type Command, encodeEntry } from '@understudy/state-machine';
import { MemoryStore } from '@understudy/store/testing';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { LeaseExpiry } from '../src/background/lease-expiry.js';
import { Member } from '../src/member/member.js';
import { renewLease } from '../src/member/renew-lease.js';
import { createLogger } from '../src/telemetry/logger.js';

const MINUTE_MS = 60_000;
const HOUR = 3600;
const LEASE = 7n;

/** What it uses of a member, alone with another one, whose commands are applied at once. */
async function leader(version: number) {
  const mvcc = await new Promise<Mvcc>((resolve, reject) => {
    const deps = { store: new MemoryStore(), prefix: 1, expectedSum: null };
    Mvcc.open(deps, {}, (error, outcome) => (outcome?.ok ? resolve(outcome.mvcc) : reject(error)));
  });
  const readBarrier = () => new Promise<void>(() => undefined);
  const node = Object.assign(new EventEmitter(), { isLeader: true, term: 2, readBarrier });
  setInterval(() => node.emit('tick', 0), 100);
  const state = { mvcc, version, applied: { term: 2 } };
  const propose = async <Request extends object>(command: Command<Request>, request: Request): Promise<unknown> => {
    const data = encodeEntry(command, command.codec.encode(request));
    const observers = { counts: new ApplyCounts(), listener: { changed: vi.fn(), granted: vi.fn() } };
    return applyCommand({ index: 1, term: node.term, data, local: undefined }, state as never, observers);
  };
  const config = { electionTimeoutMs: 1000, heartbeatIntervalMs: 100 };
  const member = { node, state, config, propose, supports: Member.prototype.supports } as unknown as Member;
  const expiry = new LeaseExpiry(member, createLogger('n', 'silent', 'json'));
  expiry.leadershipChanged();
  return { member, mvcc, node, state, expiry };
}

/** Another member leads for a moment. */
function changeLeader({ node, expiry }: Awaited<ReturnType<typeof leader>>): void {
  node.isLeader = false;
  expiry.leadershipChanged();
  node.isLeader = true;
  expiry.leadershipChanged();
}

const left = (mvcc: Mvcc): number | undefined => mvcc.lessor.remaining(LEASE, performance.now());

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => vi.useRealTimers());

it('a new leader extends a lease by the time since its last checkpoint, and no more', async () => {
  const cluster = await leader(2);
  cluster.mvcc.leaseGrant(LEASE, HOUR);
  await vi.advanceTimersByTimeAsync(32 * MINUTE_MS);
  changeLeader(cluster);
  expect(left(cluster.mvcc)).toBeLessThanOrEqual(HOUR - 30 * 60 + 2);
  expect(left(cluster.mvcc)).toBeGreaterThanOrEqual(HOUR - 32 * 60);
  cluster.expiry.stop();
});

it('a renewal clears the checkpoint before it is answered', async () => {
  const cluster = await leader(2);
  cluster.mvcc.leaseGrant(LEASE, HOUR);
  await vi.advanceTimersByTimeAsync(32 * MINUTE_MS);
  expect(cluster.mvcc.lease(LEASE)?.remainingTtl).toBeGreaterThan(0);
  expect(await renewLease(cluster.member, LEASE)).toMatchObject({ ok: true, ttl: HOUR });
  changeLeader(cluster);
  expect(left(cluster.mvcc)).toBeGreaterThanOrEqual(HOUR);
  cluster.expiry.stop();
});

it('no checkpoints are written or cleared in a cluster of version 1', async () => {
  const cluster = await leader(1);
  cluster.mvcc.leaseGrant(LEASE, HOUR);
  await vi.advanceTimersByTimeAsync(32 * MINUTE_MS);
  expect(cluster.mvcc.lease(LEASE)?.remainingTtl).toBe(0);
  const propose = vi.spyOn(cluster.member, 'propose');
  expect(await renewLease(cluster.member, LEASE)).toMatchObject({ ok: true, ttl: HOUR });
  expect(propose).not.toHaveBeenCalled();
  cluster.expiry.stop();
});

it('a new leader takes over the leases once an entry of its term is applied', async () => {
  const cluster = await leader(2);
  cluster.node.term = 3;
  changeLeader(cluster);
  expect(cluster.mvcc.lessor.primary).toBe(false);
  cluster.state.applied.term = 3;
  await vi.advanceTimersByTimeAsync(1000);
  expect(cluster.mvcc.lessor.primary).toBe(true);
  cluster.expiry.stop();
});
