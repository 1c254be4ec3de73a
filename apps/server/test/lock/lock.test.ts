/** Locks while calls fail within the member, or leases expire. `ways/lock.test.ts` has their API. */
import {
  etcdErrors,
  KVService,
  LockRequest,
  LockService,
  RpcError,
  type RpcStatus,
  StatusCode,
  type TxnResponse,
} from '@understudy/protocol';
import { RaftNodeError } from '@understudy/raft-node';
import { waitUntil } from '@understudy/testbed';
import { withTimeout } from '@understudy/waiting';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { LockQueue } from '../../src/lock/lock-queue.js';
import { QueueViews } from '../../src/lock/queue-view.js';
import { fromRaft } from '../../src/member/errors.js';
import { jsonCall } from '../json-call.js';
import { type LoneServer, startLoneServer } from '../lone-server.js';
import { hex, lockCalls, name, textOf } from './lock-calls.js';

let lone: LoneServer;
afterEach(() => lone.end());

/** Leases may be as short as a second. */
const SHORT_LEASES = ['--election-timeout=200', '--heartbeat-interval=20'];

type Answer = Record<string, unknown>;

async function call(path: string, body: object): Promise<Answer> {
  return (await jsonCall(lone.clientUrl, `/v3/${path}`, body)).body;
}

const { lease, line } = lockCalls(call);

/** Asks, and tells whether the answer has come. */
function asking(path: string, body: object): { answer: Promise<Answer>; over: () => boolean } {
  let over = false;
  const answer = call(path, body);
  answer.then(
    () => (over = true),
    () => (over = true),
  );
  return { answer, over: () => over };
}

/**
 * Takes a place in the queue for a call that waits 300 ms; the returned function waits, and resolves once the call has
 * given up. Its transactions fail with what `failure` returns.
 */
async function impatient(id: string, failure: () => RpcStatus | undefined): Promise<() => Promise<void>> {
  const { dispatcher, member } = lone.services;
  const queue = new LockQueue({
    member,
    views: new QueueViews({ state: member.state, memory: { freeBytes: 1e9 } }),
    txn: async (request, context) => {
      const failed = failure();
      if (failed !== undefined) throw failed instanceof RpcError ? failed : RpcError.from(failed);
      return (await dispatcher.unary(KVService.methods.txn, request, context)) as TxnResponse;
    },
    grant: () => expect.fail('the caller brings a lease'),
    timeToLive: () => expect.fail('it is not its turn'),
  });
  const place = await queue.join(Buffer.from('l'), BigInt(id), null, { raw: null, timeoutMs: undefined });
  return async () => {
    const turn = queue.turn(Buffer.from('l'), place, { raw: null, timeoutMs: 300 });
    await expect(turn).rejects.toMatchObject({ code: StatusCode.DEADLINE_EXCEEDED });
  };
}

/**
 * Asks for the lock with a deadline that passes before the key is written, as on a slow disk. Resolves when the call has
 * failed. The returned function lets the write go on, and resolves when it is applied.
 */
async function askOnSlowDisk(id: string): Promise<() => Promise<unknown>> {
  const { dispatcher, member } = lone.services;
  const propose = member.node.propose.bind(member.node);
  const disk = Promise.withResolvers<void>();
  const applied = Promise.withResolvers<unknown>();
  vi.spyOn(member.node, 'propose').mockImplementationOnce((data, options) => {
    const result = disk.promise.then(() => propose(data, { ...options, timeoutMs: undefined }));
    applied.resolve(result);
    return withTimeout(result, options?.timeoutMs, () => {
      throw new RaftNodeError('timeout', 'the disk is slow');
    });
  });
  const request = LockRequest.create({ name: Buffer.from('l'), lease: BigInt(id) });
  const answer = dispatcher.unary(LockService.methods.lock, request, { raw: null, timeoutMs: 50 });
  await expect(answer).rejects.toMatchObject({ code: StatusCode.DEADLINE_EXCEEDED });
  return () => {
    disk.resolve();
    return applied.promise;
  };
}

describe('a lock', () => {
  it('is not held by a call whose key is written after its deadline', async () => {
    lone = await startLoneServer();
    const [a, b] = [await lease(), await lease()];
    const write = await askOnSlowDisk(a);
    await write();
    expect(textOf((await call('lock/lock', { name, lease: b }))['key'])).toBe(`l/${hex(b)}`);
  });

  it('stays with a repeated call if the key of the first is written after its deadline', async () => {
    lone = await startLoneServer();
    const [a, b] = [await lease(), await lease()];
    const { key } = await call('lock/lock', { name, lease: a });
    const write = await askOnSlowDisk(b);
    const repeated = call('lock/lock', { name, lease: b });
    await waitUntil('the repeated call is in line', async () => (await line()).length === 2);
    await write();
    await call('lock/unlock', { key });
    expect(textOf((await repeated)['key'])).toBe(`l/${hex(b)}`);
  });

  it('stays with its owner if the same lease asks again, and gives up before the answer', async () => {
    lone = await startLoneServer();
    const id = await lease();
    const first = await call('lock/lock', { name, lease: id });
    const again = LockRequest.create({ name: Buffer.from('l'), lease: BigInt(id) });
    const gone = { raw: null, timeoutMs: undefined, signal: AbortSignal.abort() };
    await expect(lone.services.dispatcher.unary(LockService.methods.lock, again, gone)).rejects.toMatchObject({
      code: StatusCode.CANCELLED,
    });
    expect(await line()).toEqual([textOf(first['key'])]);
  });

  it('a caller that gives up leaves the queue, also if there is no leader at that moment', async () => {
    lone = await startLoneServer();
    const [a, b] = [await lease(), await lease()];
    await call('lock/lock', { name, lease: a });
    const failures: RpcStatus[] = [];
    const leaving = await impatient(b, () => failures.pop());
    failures.push(etcdErrors.leaderChanged, etcdErrors.noLeader);
    expect(await line()).toHaveLength(2);
    await leaving();
    expect(await line()).toHaveLength(1);
  });

  it('a caller that gives up leaves the queue, also if an earlier call with its lease has made the place', async () => {
    lone = await startLoneServer();
    const [a, b] = [await lease(), await lease()];
    await call('lock/lock', { name, lease: a });
    await impatient(b, () => undefined);
    const leaving = await impatient(b, () => undefined);
    expect(await line()).toHaveLength(2);
    await leaving();
    expect(await line()).toHaveLength(1);
  });

  it('a caller that gives up stops trying to leave if its member has stopped, but not if the leader has', async () => {
    lone = await startLoneServer();
    const [a, b] = [await lease(), await lease()];
    await call('lock/lock', { name, lease: a });
    const failures: RpcError[] = [];
    const leaving = await impatient(b, () => failures.pop());
    const ownStop = fromRaft(new RaftNodeError('stopped', 'the member has stopped'));
    failures.push(RpcError.from(etcdErrors.noLeader), ownStop, RpcError.from(etcdErrors.stopped));
    await leaving();
    expect(failures).toHaveLength(1);
  });

  it.each(['a later', 'an earlier'])(
    'is not lost to a call that gives up if %s one with its lease got it',
    async (which) => {
      lone = await startLoneServer();
      const [a, b, c] = [await lease(), await lease(), await lease()];
      const first = await call('lock/lock', { name, lease: a });
      const owning = which === 'an earlier' ? asking('lock/lock', { name, lease: b }) : null;
      await waitUntil('the earlier one is in line', async () => owning === null || (await line()).length === 2);
      let leaderless = false;
      let refused = 0;
      const leaving = await impatient(b, () => {
        if (leaderless) refused += 1;
        return leaderless ? etcdErrors.noLeader : undefined;
      });
      leaderless = true;
      const left = leaving();
      await waitUntil('it tries to leave', () => refused > 0);
      await call('lock/unlock', { key: first['key'] });
      const { key } = await (owning?.answer ?? call('lock/lock', { name, lease: b }));
      expect(textOf(key)).toBe(`l/${hex(b)}`);
      const next = asking('lock/lock', { name, lease: c });
      await waitUntil('the next is in line', async () => (await line()).includes(`l/${hex(c)}`));
      leaderless = false;
      await left;
      expect(await line()).toEqual([`l/${hex(b)}`, `l/${hex(c)}`]);
      expect(next.over()).toBe(false);
      await call('lock/unlock', { key });
      await next.answer;
    },
  );

  it('is never given to a lease that has ended while it waited', async () => {
    lone = await startLoneServer(SHORT_LEASES);
    const [a, b] = [await lease(), await lease(1)];
    await call('lock/lock', { name, lease: a });
    const waiting = asking('lock/lock', { name, lease: b });
    expect((await waiting.answer)['error']).toBe('mutex: session is expired');
    expect(await line()).toEqual([`l/${hex(a)}`]);
  });
});
