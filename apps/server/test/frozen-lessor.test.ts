import { LeaseService, type MethodDescriptor } from '@understudy/protocol';
import { type Call, ServiceTableBuilder } from '@understudy/rpc-server';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { LeaderCalls } from '../src/dispatch/leader-calls.js';
import { LeaseCheckpoints } from '../src/lease/lease-checkpoints.js';
import { addLeaseService } from '../src/lease/lease-service.js';
import type { Member } from '../src/member/member.js';

const { leaseKeepAlive, leaseTimeToLive } = LeaseService.methods;
const NOT_LEADER = { text: 'etcdserver: not leader' };

/** A leader with one lease, which its clock says is overdue unless `secondsLeft` is changed. */
let handlers: Map<object, (request: object, call: Call) => Promise<object>>;
let primary: boolean;
let exists: boolean;
let corrupt: boolean;
let secondsLeft: number;
let node: { isLeader: boolean; term: number };
/** Changes what the member learns when it asks a quorum. */
let news: () => unknown;

beforeEach(() => {
  [handlers, primary, exists, corrupt, news] = [new Map(), true, true, false, () => undefined];
  [secondsLeft, node] = [-3, { isLeader: true, term: 2 }];
  const lessor = {
    get primary() {
      return primary;
    },
    renew: () => ({ ok: secondsLeft > 0, ttl: 5 }),
    remaining: () => (primary && exists ? secondsLeft : undefined),
  };
  const alarms = { active: () => corrupt };
  const mvcc = { lessor, alarms, lease: () => (exists ? { grantedTtl: 5, keys: [] } : undefined) };
  const whenWhole = async (read: (state: object) => object) => read(mvcc);
  const metrics = { counts: { leasesRenewed: 0 } };
  const member = { node, metrics, state: { mvcc, whenWhole }, header: () => ({}), readBarrier: async () => news() };
  const calls = {
    add: (method: MethodDescriptor, handler: (request: object, call: Call) => Promise<object>) =>
      handlers.set(method, handler),
  };
  const access = { revision: 0, check: () => undefined, demand: async () => undefined };
  const leader = member as unknown as Member;
  addLeaseService(
    new ServiceTableBuilder(),
    leader,
    calls as unknown as LeaderCalls,
    access,
    new LeaseCheckpoints(leader),
  );
});

afterEach(() => vi.useRealTimers());

const ask = (method: object, signal?: AbortSignal) =>
  handlers.get(method)?.({ id: 7n, keys: false }, { raw: null, timeoutMs: undefined, signal });

it('a leader that stood still, and leads no more, does not say that a lease is gone', async () => {
  for (const method of [leaseKeepAlive, leaseTimeToLive]) {
    primary = true;
    news = () => {
      primary = false;
    };
    await expect(ask(method)).rejects.toMatchObject(NOT_LEADER);
  }
});

it.each([
  ['another member leads', () => ({ isLeader: false, term: node.term + 1 })],
  ['it was elected again', () => ({ isLeader: true, term: node.term + 2 })],
])('a leader that stood still neither renews a lease nor tells its time if %s', async (_what, learned) => {
  secondsLeft = 3;
  news = () => Object.assign(node, learned());
  for (const method of [leaseKeepAlive, leaseTimeToLive]) {
    node.isLeader = true;
    await expect(ask(method)).rejects.toMatchObject(NOT_LEADER);
  }
});

it('a lease whose revocation was acknowledged but not applied here is not renewed', async () => {
  secondsLeft = 3;
  news = () => {
    exists = false;
  };
  expect(await ask(leaseKeepAlive)).toMatchObject({ ttl: 0 });
});

it('renewals share a round, but never one that began before them', async () => {
  secondsLeft = 3;
  const rounds: (() => void)[] = [];
  news = () => new Promise<void>((confirm) => rounds.push(confirm));
  const first = ask(leaseKeepAlive);
  await vi.waitFor(() => expect(rounds).toHaveLength(1), 30_000);
  const answered = vi.fn();
  const later = Array.from({ length: 1000 }, () => ask(leaseKeepAlive)?.then(answered));
  rounds[0]?.();
  expect(await first).toMatchObject({ ttl: 5 });
  await vi.waitFor(() => expect(rounds).toHaveLength(2), 30_000);
  expect(answered).not.toHaveBeenCalled();
  rounds[1]?.();
  await Promise.all(later);
  expect(rounds).toHaveLength(2);
});

it('an overdue lease is gone when its revocation is applied', async () => {
  let looks = 0;
  news = () => {
    looks += 1;
    exists = looks < 3;
  };
  expect(await ask(leaseKeepAlive)).toMatchObject({ id: 7n, ttl: 0 });
  expect(looks).toBe(3);
});

it('an overdue lease that the CORRUPT alarm keeps from being revoked is not renewed, and the call fails at once', async () => {
  corrupt = true;
  await expect(ask(leaseKeepAlive)).rejects.toMatchObject({ text: 'etcdserver: corrupt cluster', retryable: false });
});

it('a renewal does not wait for a revocation for ever', async () => {
  vi.useFakeTimers();
  const refused = expect(ask(leaseKeepAlive)).rejects.toMatchObject({
    text: 'etcdserver: request timed out',
    retryable: false,
  });
  await vi.advanceTimersByTimeAsync(6000);
  expect(vi.getTimerCount()).toBe(0);
  await refused;
});

it('a renewal stops waiting for a revocation when its caller is gone', async () => {
  const caller = new AbortController();
  news = () => caller.abort();
  await expect(ask(leaseKeepAlive, caller.signal)).rejects.toMatchObject({ text: 'etcdserver: request canceled' });
});
