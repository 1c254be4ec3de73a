// Locks and elections with a fault at one chosen step.
import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Client, ClientError } from '../src/index.js';
import { Slots } from '../src/keyspace/slots.js';
import { eventually } from './eventually.js';
import { FakeCluster } from './fake/fake-cluster.js';

const LONG = { ttl: 600 };
const UNANSWERED = new ClientError('UNAVAILABLE', 'no answer', { outcome: 'unknown', retryable: true });
const DENIED = new ClientError('PERMISSION_DENIED', 'denied', { outcome: 'not-applied' });

let cluster: FakeCluster;
let client: Client;
let other: Client;
beforeEach(async () => {
  cluster = await FakeCluster.start(1);
  [client, other] = [1, 2].map(() => new Client({ endpoints: cluster.endpoints })) as [Client, Client];
});
afterEach(async () => {
  vi.restoreAllMocks();
  await Promise.all([client.close(), other.close()]);
  await cluster.close();
});

const errorOf = (call: Promise<unknown>) =>
  call.then(
    () => 'no error',
    (error: unknown) => error,
  );
const ownLease = async () => ({ lease: (await client.lease.grant(600)).id });
/** The key of another client in a queue. */
const putEntry = async (key: string) => other.put(key, '', { lease: (await other.lease.grant(600)).id });
const queued = (count: number) =>
  eventually(async () => (await other.getAll('l/')).count === count, `${count} are in the queue`);

function skipTime(ms: number): void {
  const nowMs = performance.now();
  vi.spyOn(performance, 'now').mockReturnValue(nowMs + ms);
}

/** Calls `fault` when the next transaction has been applied, before its caller has the answer. */
function afterTxn(fault: () => unknown): void {
  vi.spyOn(client, 'txn').mockImplementationOnce(async (...args) => {
    const result = await other.txn(...args);
    await fault();
    return result;
  });
}

function compactAfterTxn(): void {
  afterTxn(async () => {
    await other.put('k', '1');
    cluster.store.compact((await other.put('k', '2')).header.revision);
  });
}

/** Resolves when `client` watches the key from this revision or a later one. */
function watches(key: string, fromRevision = 0): Promise<'waits'> {
  const watch = vi.spyOn(client, 'watch');
  const isCalled = () =>
    watch.mock.calls.some(
      ([one, options]) =>
        Buffer.from(one as string).toString() === key && Number(options?.startRevision) >= fromRevision,
    );
  return eventually(isCalled, `${key} is watched`).then(() => 'waits');
}

describe('a waiter', () => {
  it('is not elected beside a leader', async () => {
    const { key } = await other.election.campaign('l', 'first', LONG);
    expect(await Promise.race([watches(key), client.election.campaign('l', 'second')])).toBe('waits');
  });

  it.each([1, 20])('waits for the holder after %i waiters between them have left at once', async (count) => {
    const holder = await client.lock('l', LONG);
    for (let n = 0; n < count; n += 1) await putEntry(`l/between/${n}`);
    const waiting = client.lock('l', LONG);
    await watches(`l/between/${count - 1}`);
    const { header } = await other.delete({ prefix: 'l/between/' });
    expect(await Promise.race([waiting, watches(holder.key, header.revision)])).toBe('waits');
  });

  it('is told why its wait has ended', async () => {
    const { key } = await other.lock('l', LONG);
    const abort = new AbortController();
    const waiting = errorOf(client.lock('l', { signal: abort.signal }));
    await watches(key);
    abort.abort('enough');
    expect(await waiting).toMatchObject({ code: 'CANCELLED', outcome: 'not-applied', cause: 'enough' });
  });

  it.each([false, true])(
    'may retry after the loss of its place only if the client owns the lease: %s',
    async (retryable) => {
      // These leave a spare lease, whose failure is otherwise retried.
      for (const _ of [1, 2]) await client.withLock('l', () => {}, LONG);
      await other.lock('l', LONG);
      const waiting = errorOf(client.lock('l', retryable ? LONG : await ownLease()));
      await queued(2);
      await other.delete({ prefix: 'l/' });
      expect(await waiting).toMatchObject({ retryable, message: expect.stringContaining('its lease ended') });
    },
  );

  it('fails if it may not watch', async () => {
    await putEntry('l/holder');
    cluster.member(0).refuseWatch = () => 'rpc error: code = PermissionDenied desc = etcdserver: permission denied';
    await expect(client.lock('l')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  });
});

describe('a request to join', () => {
  it('gives no lock if the lease has run out before its answer is read', async () => {
    afterTxn(() => skipTime(600_000));
    await expect(client.lock('l', LONG)).rejects.toMatchObject({ code: 'NOT_FOUND', retryable: true });
  });

  it('gives no lock to a caller that has given up meanwhile', async () => {
    const abort = new AbortController();
    afterTxn(() => abort.abort());
    await expect(client.lock('l', { ...LONG, signal: abort.signal })).rejects.toMatchObject({ outcome: 'not-applied' });
    await queued(0);
  });

  it.each([false, true])('leaves no key behind if its answer is lost; the client is closed: %s', async (isClosed) => {
    const timeout = new ClientError('DEADLINE_EXCEEDED', 'too late', { outcome: 'unknown' });
    afterTxn(async () => {
      if (isClosed) await client.close();
      throw timeout;
    });
    await expect(client.lock('l', await ownLease())).rejects.toBe(timeout);
    await queued(0);
  });

  it('is sent until it is answered', async () => {
    const member = cluster.member(0);
    member.intercept = ({ name }) => {
      if (name === 'Txn' && member.countOf('Txn') <= 2) member.disconnect();
      return false;
    };
    expect((await client.lock('l', LONG)).held()).toBe(true);
  });
});

describe('a holder', () => {
  it('keeps its lock through a compaction and an outage', async () => {
    compactAfterTxn();
    vi.spyOn(client, 'get').mockRejectedValueOnce(UNANSWERED);
    const lock = await client.lock('l', LONG);
    await watches(lock.key, cluster.store.revision + 1);
    expect(lock.held()).toBe(true);
  });

  it('loses its lock if it may no longer read the key', async () => {
    compactAfterTxn();
    vi.spyOn(client, 'get').mockRejectedValueOnce(DENIED);
    const { lostSignal } = await client.lock('l', LONG);
    await once(lostSignal, 'abort');
    expect(lostSignal.reason).toBe(DENIED);
  });

  it('loses its lock as soon as one of several keepers finds the lease expired', async () => {
    const { lease } = await ownLease();
    const lock = await client.lock('l', { lease });
    cluster.member(0).renewals = 'ignored';
    for (const ttl of [600, 60]) client.lease.keepAlive(lease, { ttl });
    skipTime(60_000);
    expect([lock.lease, lock.held()]).toEqual([lease, false]);
  });

  it('renews its lease within a third of the TTL, and stops at the release', async () => {
    vi.spyOn(Math, 'random').mockReturnValue(0.999);
    const keepAlive = vi.spyOn(client.lease, 'keepAlive');
    await client.get('k');
    vi.useFakeTimers({ toFake: ['setTimeout'] });
    const lock = await client.lock('l', { ttl: 9 }).finally(() => vi.advanceTimersByTime(3000).useRealTimers());
    expect(keepAlive).toHaveBeenCalledOnce();
    await lock.release();
    expect(keepAlive.mock.results[0]?.value.lostSignal.reason).toMatchObject({ code: 'CANCELLED' });
  });

  it('proclaims nothing after its key was deleted', async () => {
    const leader = await client.election.campaign('l', 'first', LONG);
    await other.delete(leader.key);
    await expect(leader.proclaim('late')).rejects.toMatchObject({ code: 'NOT_FOUND', retryable: false });
    expect((await other.get(leader.key)).kv).toBeUndefined();
  });

  it('keeps callers with the same lease out until its callback ends, even if the lock is lost', async () => {
    const options = await ownLease();
    const keeper = client.lease.keepAlive(options.lease);
    const work = () => keeper.close().then(() => client.tryLock('l', options));
    expect(await client.withLock('l', work, options)).toBeUndefined();
  });
});

describe('a release', () => {
  it('succeeds if the lease has just ended', async () => {
    const lock = await client.lock('l', LONG);
    cluster.store.leases.delete(lock.lease);
    await expect(lock.release()).resolves.toBeUndefined();
  });

  it('of a lost lock does not wait for an unreachable cluster', async () => {
    const lock = await client.lock('l', LONG);
    await Promise.all([once(lock.lostSignal, 'abort'), other.delete(lock.key)]);
    vi.spyOn(client, 'txn').mockReturnValue(new Promise(() => {}));
    await expect(lock.release()).resolves.toBeUndefined();
  });

  it('that is refused lets the next caller with that lease resume the place', async () => {
    const options = await ownLease();
    const lock = await client.lock('l', options);
    vi.spyOn(client, 'txn').mockRejectedValueOnce(DENIED);
    await expect(lock.release()).rejects.toBe(DENIED);
    expect((await client.tryLock('l', options))?.fencingToken).toBe(lock.fencingToken);
  });
});

describe('tryLock on a held lock', () => {
  beforeEach(async () => void (await putEntry('l/z')));

  it.each([false, true])('leaves no lease behind; its request was repeated: %s', async (isRepeated) => {
    if (isRepeated) afterTxn(() => Promise.reject(UNANSWERED));
    expect(await client.tryLock('l', LONG)).toBeUndefined();
    expect(cluster.store.leases.size).toBe(1);
  });

  it("gives up an earlier process's place in the queue, and keeps the caller's lease", async () => {
    const { lease } = await ownLease();
    await other.put(`l/${lease.toString(16)}`, '', { lease });
    for (const _ of [1, 2]) expect(await client.tryLock('l', { lease })).toBeUndefined();
    expect([(await other.getAll('l/')).count, cluster.store.leases.size]).toEqual([1, 2]);
  });
});

it('a spare lease serves no lock with another TTL, and no caller that would overtake another', async () => {
  for (const _ of [1, 2]) await (await client.lock('l', LONG)).release();
  const [spare] = cluster.store.leases.keys();
  const locks = await Promise.all([client.lock('a', { ttl: 60 }), client.lock('b', LONG)]);
  expect(locks.map(({ lease }) => lease)).not.toContain(spare);
  expect((await client.lock('c', LONG)).lease).toBe(spare);
});

it('a freed slot admits exactly one more caller', () => {
  const slots = new Slots(2);
  const take = () => slots.takeIfFree(client, 'l');
  take();
  take()?.free();
  expect([take(), take()]).toEqual([expect.anything(), undefined]);
});
