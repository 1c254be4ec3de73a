/** Locks and elections with many waiters and observers. The tests count the keys that the member walks over. */
import {
  ElectionService,
  KVService,
  type LeaderResponse,
  LeaseService,
  LockService,
  type MethodDescriptor,
  RpcError,
} from '@understudy/protocol';
import { waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { prefixOf } from '../../src/lock/queue-front.js';
import { type LoneServer, startLoneServer } from '../lone-server.js';
import { countWalkedKeys } from './walked-keys.js';

const WAITERS = 1200;
/** A quadratic queue would need hundreds. */
const VISITS_A_WAITER = 20;

const name = Buffer.from('q');
const leases = Array.from({ length: WAITERS }, (_, at) => BigInt(at + 1));

let lone: LoneServer;
beforeEach(async () => {
  lone = await startLoneServer();
});
afterEach(() => lone.end());

async function call<I extends object, O extends object>(
  method: MethodDescriptor<I, O>,
  request: Partial<I>,
  signal?: AbortSignal,
): Promise<O> {
  const context = { raw: null, timeoutMs: undefined, ...(signal && { signal }) };
  return (await lone.services.dispatcher.unary(method, method.input.create(request), context)) as O;
}

const stats = () => lone.services.member.state.mvcc.stats();
const put = (key: string, value: string) =>
  call(KVService.methods.put, { key: Buffer.from(key), value: Buffer.from(value) });
const remove = (key: string) => call(KVService.methods.deleteRange, { key: Buffer.from(key) });
const lengthIs = (length: number) =>
  waitUntil(`the queue has ${length} keys`, async () => {
    return (await call(KVService.methods.range, { ...prefixOf(name), countOnly: true })).count === length;
  });

/** Takes messages while `isFull` is false, and one more. */
function observe() {
  const observer = { values: [] as string[], isFull: false, error: undefined as unknown };
  const sink = {
    send: (message: object) => {
      observer.values.push(Buffer.from((message as LeaderResponse).kv?.value ?? []).toString());
      return !observer.isFull;
    },
    end: (error: unknown) => {
      observer.error = error;
    },
  };
  const { observe: method } = ElectionService.methods;
  const handler = lone.services.dispatcher.stream(method, sink, { raw: null, timeoutMs: undefined });
  onTestFinished(() => handler.onClose());
  handler.onMessage({ name });
  return Object.assign(observer, { handler });
}

describe('a long queue', { timeout: 120_000 }, () => {
  let walked: { keys: number };
  beforeEach(async () => {
    await Promise.all(leases.map((id) => call(LeaseService.methods.leaseGrant, { id, ttl: 600 })));
    await put('q/holder', 'holder');
    walked = countWalkedKeys(lone.services.member.state.mvcc);
  });

  it('is served in order, and its observers and its leader are told at constant cost', async () => {
    const { campaign, leader, resign } = ElectionService.methods;
    const observers = Array.from({ length: 10 }, observe);
    const won: { rev: number; value: string }[] = [];
    const campaigns = leases.map(async (lease) => {
      const value = Buffer.from(String(lease));
      const answer = await call(campaign, { name, lease, value });
      won.push({ rev: answer.leader?.rev ?? 0, value: String(lease) });
      expect((await call(leader, { name })).kv?.lease).toBe(lease);
      await call(resign, { leader: answer.leader });
    });
    await lengthIs(WAITERS + 1);
    expect(won).toEqual([]);
    await remove('q/holder');
    await Promise.all(campaigns);
    expect(won).toEqual(won.toSorted((a, b) => a.rev - b.rev));
    for (const { values } of observers) {
      await waitUntil('the observer knows the last leader', () => values.length > WAITERS);
      expect(values).toEqual(['holder', ...won.map(({ value }) => value)]);
    }
    // Each observer reads each value.
    expect(walked.keys).toBeLessThan((VISITS_A_WAITER + observers.length) * WAITERS);
  });

  it.each(['give up', 'give up a place that they had before', 'lose their leases'])(
    'costs linear work if its waiters %s',
    async (how) => {
      if (how === 'give up a place that they had before') {
        await Promise.all(leases.map((lease) => put(`q/${lease.toString(16)}`, '')));
      }
      const gone = new AbortController();
      const waits = leases.map((lease) =>
        call(LockService.methods.lock, { name, lease }, AbortSignal.any([gone.signal])).catch((error) => error),
      );
      await waitUntil('all wait', () => stats().watches === WAITERS + 1);
      if (how !== 'lose their leases') gone.abort();
      else await Promise.all(leases.map((id) => call(LeaseService.methods.leaseRevoke, { id })));
      expect((await Promise.all(waits)).every((outcome) => outcome instanceof RpcError)).toBe(true);
      expect(walked.keys).toBeLessThan(VISITS_A_WAITER * WAITERS);
      await lengthIs(1);
      expect(stats()).toMatchObject({ watches: 0, readers: 0 });
    },
  );
});

describe('an observer that stalls', { timeout: 60_000 }, () => {
  const proclaimed = Array.from({ length: 600 }, (_, at) => String(at));

  async function stalled() {
    await put('q/a', 'first');
    const observer = Object.assign(observe(), { isFull: true });
    await waitUntil('it knows the leader', () => observer.values.length === 1);
    await put('q/b', 'second');
    await Promise.all(proclaimed.map((value) => put('q/a', value)));
    await remove('q/a');
    await waitUntil('it keeps nothing in memory', () => stats().watches === 0);
    return observer;
  }

  it('gets every change later, from history', async () => {
    const observer = await stalled();
    observer.isFull = false;
    observer.handler.onDrain();
    await waitUntil('it knows the next leader', () => observer.values.includes('second'));
    await put('q/b', 'last');
    await waitUntil('it is up to date', () => observer.values.includes('last'));
    expect(observer.values).toEqual(['first', ...proclaimed, 'second', 'last']);
  });

  it('ends if that history is compacted', async () => {
    const observer = await stalled();
    await call(KVService.methods.compact, { revision: lone.services.member.state.mvcc.revision });
    observer.handler.onDrain();
    await waitUntil('it ends', () => observer.error !== undefined);
    expect(observer).toMatchObject({ values: ['first'], error: { text: expect.stringContaining('compacted') } });
  });
});
