import { etcdError } from '@understudy/protocol';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Client, ClientError, type Keyspace, type Lock } from '../src/index.js';
import { eventually } from './eventually.js';
import { FakeCluster } from './fake/fake-cluster.js';

let cluster: FakeCluster;
let client: Client;
let other: Client;
beforeEach(async () => {
  cluster = await FakeCluster.start(1);
  [client, other] = [1, 2].map(() => new Client({ endpoints: cluster.endpoints })) as [Client, Client];
});
afterEach(async () => {
  await Promise.all([client.close(), other.close()]);
  await cluster.close();
});

const aborted = (signal: AbortSignal): Promise<unknown> =>
  new Promise((resolve) => {
    if (signal.aborted) resolve(signal.reason);
    else signal.addEventListener('abort', () => resolve(signal.reason), { once: true });
  });

describe('the lostSignal of a lock', () => {
  it('is aborted when the client is closed, since the lock is not kept then', async () => {
    const { lostSignal } = await client.lock('l');
    expect(lostSignal.aborted).toBe(false);
    await client.close();
    expect(await aborted(lostSignal)).toMatchObject({ code: 'CANCELLED' });
  });

  it('shows the loss at once after the event loop was blocked beyond the TTL, as held() does', async () => {
    const [asked, saved, thrown] = await Promise.all(['a', 'b', 'c'].map((name) => client.lock(name, { ttl: 60 })));
    const signals = [saved!.lostSignal, thrown!.lostSignal] as const;
    const heard = vi.fn();
    asked!.lostSignal.addEventListener('abort', heard);
    expect(asked!.held()).toBe(true);
    const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 60_000);
    try {
      expect(asked!.held()).toBe(false);
      expect(heard).toHaveBeenCalledOnce();
      expect(signals[0].aborted).toBe(true);
      expect(() => signals[1].throwIfAborted()).toThrow('the lease was not renewed in time');
    } finally {
      clock.mockRestore();
    }
  });

  it('is not aborted by a release, after which the lock is not held', async () => {
    const lock = await client.lock('l');
    await lock.release();
    expect([lock.held(), lock.lostSignal.aborted]).toEqual([false, false]);
  });

  it('is aborted when a caller-supplied lease is revoked', async () => {
    const { id } = await client.lease.grant(60);
    const { lostSignal } = await client.lock('l', { lease: id });
    await other.lease.revoke(id);
    expect(await aborted(lostSignal)).toMatchObject({ code: 'NOT_FOUND' });
  });

  it('is aborted when the keeper of a caller-supplied lease is closed', async () => {
    const { id } = await client.lease.grant(60);
    const keeper = client.lease.keepAlive(id);
    const lock = await client.lock('l', { lease: id });
    await keeper.close();
    expect(await aborted(lock.lostSignal)).toBe(keeper.lostSignal.reason);
    await lock.release();
    expect((await other.getAll('l/')).count).toBe(0);
  });

  it('is aborted when a keeper that was started later cannot renew the lease', async () => {
    const { id, ttl } = await client.lease.grant(1);
    const { lostSignal } = await client.lock('l', { lease: id });
    const keeper = client.lease.keepAlive(id, { ttl });
    await cluster.close();
    expect(await aborted(lostSignal)).toMatchObject({ code: 'DEADLINE_EXCEEDED' });
    expect(lostSignal.reason).toBe(keeper.lostSignal.reason);
  });

  it('is aborted when the last of several keepers is closed', async () => {
    const { id } = await client.lease.grant(60);
    const first = client.lease.keepAlive(id);
    const { lostSignal } = await client.lock('l', { lease: id });
    const second = client.lease.keepAlive(id);
    await first.close();
    expect(lostSignal.aborted).toBe(false);
    await second.close();
    expect(lostSignal.reason).toBe(second.lostSignal.reason);
  });

  it('is aborted when the key is deleted', async () => {
    const { lostSignal, key } = await client.lock('l');
    await other.delete(key);
    expect(await aborted(lostSignal)).toMatchObject({ code: 'NOT_FOUND' });
  });

  it('is not aborted after a release', async () => {
    const lock = await client.lock('l');
    await lock.release();
    await client.close();
    expect(lock.lostSignal.aborted).toBe(false);
  });
});

describe('a lock', () => {
  it('takes one request if it is free, and one for its release', async () => {
    const { id } = await client.lease.grant(60);
    const { calls } = cluster.member(0);
    calls.length = 0;
    const lock = await client.lock('l', { lease: id });
    await lock.release();
    expect(calls.filter((name) => /Txn|Range|Watch|Lease/.test(name))).toEqual(['Txn', 'Txn']);
    expect(lock.request.repeated).toBe(false);
  });

  it('renews its own lease during a longer hold', async () => {
    const lock = await client.lock('l', { ttl: 3 });
    await eventually(() => cluster.member(0).countOf('LeaseKeepAlive') > 0, 'the lease is renewed');
    expect(lock.held()).toBe(true);
  });

  it('reports that its request was retried', async () => {
    const member = cluster.member(0);
    member.intercept = ({ name }) => {
      if (name !== 'Txn') return false;
      member.intercept = undefined;
      member.disconnect();
      return true;
    };
    expect((await client.lock('l')).request.repeated).toBe(true);
  });

  it('is not given to a waiter whose key was deleted', async () => {
    await other.lock('l');
    const waiting = client.lock('l').catch((error: unknown) => error);
    await eventually(async () => (await other.getAll('l/')).count === 2, 'both are in the queue');
    await other.delete({ prefix: 'l/' });
    expect(await waiting).toMatchObject({ code: 'NOT_FOUND' });
  });

  it('is acquired even if the connection breaks before its lease is granted', async () => {
    const member = cluster.member(0);
    member.intercept = ({ name }) => {
      if (name !== 'LeaseGrant') return false;
      member.intercept = undefined;
      member.disconnect();
      return true;
    };
    const { lostSignal } = await client.lock('l');
    expect(lostSignal.aborted).toBe(false);
  });

  it('is acquired if its lease is granted after an outage longer than the TTL', async () => {
    const member = cluster.member(0);
    member.intercept = ({ name }, call) => {
      if (name !== 'LeaseGrant') return false;
      member.intercept = undefined;
      setTimeout(() => call.fail(etcdError('noLeader')), 1100);
      return true;
    };
    const lock = await client.lock('l', { ttl: 1 });
    expect(lock.lostSignal.aborted).toBe(false);
    await lock.release();
  });
});

describe('locks in quick succession', () => {
  const cycle = async (): Promise<bigint> => {
    await using lock = await client.lock('l', { ttl: 600 });
    return lock.lease;
  };

  it.each(['lock', 'tryLock'] as const)('are acquired by %s with a single Txn and no LeaseGrant', async (method) => {
    await cycle().then(cycle);
    const { calls } = cluster.member(0);
    calls.length = 0;
    await client[method]('l', { ttl: 600 });
    expect(calls.filter((name) => name !== 'LeaseKeepAlive')).toEqual(['Txn']);
  });

  it('each have a lease that is revoked on release, and leak no lease', async () => {
    const { leases } = cluster.store;
    await cycle();
    expect(leases.size).toBe(0);
    for (const _ of [1, 2, 3]) expect(leases.has(await cycle())).toBe(false);
    await client.close();
    expect(leases.size).toBe(0);
  });

  it('replace a spare lease that was revoked', async () => {
    await cycle().then(cycle);
    const [spare] = cluster.store.leases.keys();
    await other.lease.revoke(spare!);
    expect(await cycle()).not.toBe(spare);
  });

  it('do not use a spare lease that has aged', async () => {
    await cycle().then(cycle);
    const [spare] = cluster.store.leases.keys();
    const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 61_000);
    expect(await cycle().finally(() => clock.mockRestore())).not.toBe(spare);
  });
});

describe('a wait for a lock', () => {
  it('does not re-read the queue at each handover, even with waiters from another client', async () => {
    const holder = await client.lock('l');
    const served: number[] = [];
    const waits: Promise<void>[] = [];
    for (let n = 0; n < 40; n += 1) {
      waits.push(
        (n % 4 < 2 ? client : other).lock('l').then((lock) => {
          served.push(n);
          return lock.release();
        }),
      );
      await eventually(async () => (await other.getAll('l/')).count === n + 2, 'it is in the queue');
    }
    const before = cluster.member(0).countOf('Range');
    await Promise.all([holder.release(), ...waits]);
    expect(served).toEqual([...waits.keys()]);
    expect(cluster.member(0).countOf('Range') - before).toBeLessThan(2);
  });

  it('needs a limited number of leases for any number of callers, and keeps their order', async () => {
    const served: number[] = [];
    let mostLeases = 0;
    const waits = Array.from({ length: 200 }, async (_, n) => {
      await using _lock = await client.lock('l', { ttl: 600 });
      served.push(n);
      mostLeases = Math.max(mostLeases, cluster.store.leases.size);
    });
    const abort = new AbortController();
    const impatient = client.lock('l', { signal: abort.signal });
    abort.abort();
    await expect(impatient).rejects.toMatchObject({ code: 'CANCELLED' });
    expect(served).toEqual([]);
    await Promise.all(waits);
    expect(served).toEqual([...waits.keys()]);
    expect(mostLeases).toBeLessThan(150);
  });

  it('continues when all known waiters ahead give up', async () => {
    const holder = await other.lock('l');
    const abort = new AbortController();
    const impatient = Promise.allSettled(Array.from({ length: 20 }, () => client.lock('l', { signal: abort.signal })));
    const patient = client.lock('l');
    await eventually(async () => (await other.getAll('l/')).count === 22, 'all are in the queue');
    const watchesHolder = new Promise((resolve) => {
      cluster.member(0).refuseWatch = ({ key, startRevision }) => {
        if (Buffer.from(key).toString() === holder.key && startRevision > holder.fencingToken + 22) resolve('waits');
        return undefined;
      };
    });
    abort.abort();
    expect(await Promise.race([patient, watchesHolder])).toBe('waits');
    await Promise.all([holder.release(), patient, impatient]);
  });

  it('fails with a retryable error when its lease cannot be renewed', async () => {
    await other.lock('l');
    const waiting = client.lock('l', { ttl: 1 });
    await eventually(async () => (await other.getAll('l/')).count === 2, 'both stand in line');
    cluster.member(0).renewals = 'ignored';
    await expect(waiting).rejects.toMatchObject({ code: 'NOT_FOUND', retryable: true });
  });
});

describe('tryLock', () => {
  it('returns the lock if an attempt whose response was lost has acquired it', async () => {
    const member = cluster.member(0);
    member.intercept = ({ name }) => {
      if (name === 'Txn' && member.countOf('Txn') === 1) member.disconnect();
      return false;
    };
    expect((await client.tryLock('l'))?.request.repeated).toBe(true);
  });

  it('fails with an unknown outcome if an attempt with a caller-supplied lease may still be applied', async () => {
    await other.lock('l');
    const member = cluster.member(0);
    member.intercept = ({ name }) => {
      if (name === 'Txn' && member.countOf('Txn') === 2) member.disconnect();
      return false;
    };
    const { id: lease } = await client.lease.grant(60);
    await expect(client.tryLock('l', { lease })).rejects.toMatchObject({ outcome: 'unknown' });
  });

  it('gets the lock at once if it is free, and otherwise writes nothing', async () => {
    const lock = await client.tryLock('l');
    expect(lock?.fencingToken).toBeGreaterThan(0);
    const { revision } = cluster.store;
    expect(await other.tryLock('l')).toBeUndefined();
    expect(cluster.store.revision).toBe(revision);
    await lock?.release();
    expect(await other.tryLock('l')).toBeDefined();
  });
});

describe('an aborted wait for a lock', () => {
  it('ends at once if the cluster cannot be reached', async () => {
    await client.lock('l');
    const abort = new AbortController();
    const waiting = other.lock('l', { signal: abort.signal });
    await eventually(async () => (await client.getAll('l/')).count === 2, 'both stand in line');
    await cluster.close();
    const startMs = performance.now();
    abort.abort();
    await expect(waiting).rejects.toMatchObject({ code: 'CANCELLED' });
    // A call without a server takes 5 s.
    expect(performance.now() - startMs).toBeLessThan(2500);
  });
});

describe('observe', () => {
  it('shows a leader that takes over without a proclamation, and every leader in between', async () => {
    const names = ['one', 'two', 'three'];
    const first = await client.election.campaign('e', 'one');
    const next = names.slice(1).map(async (name) => {
      await eventually(async () => (await client.getAll('e/')).count === names.indexOf(name), `${name} is next`);
      return other.election.campaign('e', name);
    });
    await eventually(async () => (await client.getAll('e/')).count === 3, 'all campaign');
    await first.proclaim('one again');
    const seen: string[] = [];
    for await (const kv of client.election.observe('e')) {
      seen.push(kv.text());
      if (seen.length === 1) {
        await first.resign();
        void next[0]?.then((second) => second.resign());
      }
      if (seen.length === 3) break;
    }
    expect(seen).toEqual(['one again', 'two', 'three']);
  });
});

const queued = (count: number, prefix = 'l/'): Promise<void> =>
  eventually(async () => (await other.getAll(prefix)).count === count, `${count} are in the queue`);

describe('callers that share a lease', () => {
  it.each(['lock', 'campaign'])('take turns with rising tokens, across namespaces and clients: %s', async (call) => {
    const { id: lease } = await client.lease.grant(600);
    const take = (keys: Keyspace, name: string) =>
      call === 'lock' ? keys.lock(name, { lease }) : keys.election.campaign(name, 'same', { lease });
    const first = await take(client, 'a/l');
    const owners = [first];
    const turns = [take(client, 'a/l'), take(client.namespace('a/'), 'l'), take(other, 'a/l')].map(async (taken) => {
      await using owner = await taken;
      expect(owners.filter((each) => each.held())).toEqual([]);
      expect(owner.fencingToken).toBeGreaterThan(owners.at(-1)!.fencingToken);
      owners.push(owner);
      await other.get('k');
    });
    await Promise.all([...turns, other.get('k').then(() => first[Symbol.asyncDispose]())]);
  });

  it.each(['lock', 'tryLock', 'campaign'] as const)('resume the place of an earlier process: %s', async (call) => {
    const { id: lease } = await client.lease.grant(600);
    const { header } = await other.put(`l/${lease.toString(16)}`, 'before', { lease });
    const owner = await (call === 'campaign'
      ? client.election.campaign('l', 'after', { lease })
      : client[call]('l', { lease }));
    expect(owner?.fencingToken).toBe(header.revision);
    if (call === 'campaign') expect((await other.election.leader('l'))?.text()).toBe('after');
  });

  it('leave the key of the holder alone when they try the lock, give up or close', async () => {
    const { id: lease } = await client.lease.grant(600);
    const { key } = await other.lock('l', { lease });
    expect(await client.tryLock('l', { lease })).toBeUndefined();
    await expect(client.lock('l', { lease, signal: AbortSignal.timeout(10) })).rejects.toThrow('aborted');
    const waiting = client.lock('l', { lease }).catch((error: unknown) => error);
    await other.get(key).then(() => client.close());
    expect(await waiting).toMatchObject({ code: 'CANCELLED' });
    expect((await other.get(key)).kv?.version).toBe(1);
  });

  it('take over a lost lock, whose late release then changes nothing', async () => {
    const { id: lease } = await client.lease.grant(600);
    const keeper = client.lease.keepAlive(lease);
    const lost = await client.lock('l', { lease });
    await keeper.close();
    const resumed = await client.lock('l', { lease });
    await lost.release();
    expect((await other.get(resumed.key)).kv).toBeDefined();
  });

  it("keep the lock if an earlier holder's release arrives late", async () => {
    const { id: lease } = await client.lease.grant(600);
    const first = await client.lock('l', { lease });
    const txn = vi.spyOn(client, 'txn');
    await first.release();
    const [release] = txn.mock.lastCall!;
    const next = await client.lock('l', { lease });
    await other.txn(release);
    expect((await other.get(next.key)).kv).toBeDefined();
  });

  it('are not blocked by a release that failed', async () => {
    const { id: lease } = await client.lease.grant(600);
    const first = await client.lock('l', { lease });
    const outage = new ClientError('UNAVAILABLE', 'no leader', { outcome: 'not-applied', retryable: true });
    vi.spyOn(client, 'txn').mockRejectedValueOnce(outage);
    await expect(first.release()).rejects.toBe(outage);
    expect((await client.lock('l', { lease })).fencingToken).toBeGreaterThan(first.fencingToken);
  });
});

it('lock fails with CANCELLED if its signal times out while the lease is being granted', async () => {
  cluster.member(0).intercept = ({ name }) => name === 'LeaseGrant';
  await expect(client.lock('l', { signal: AbortSignal.timeout(1) })).rejects.toMatchObject({ code: 'CANCELLED' });
});

it.each([false, true])('close gives up leaderships, locks and waits; finish: %s', async (finish) => {
  const { id: lease } = await client.lease.grant(600);
  await client.election.campaign('l/a', 'me', { ttl: 600 });
  await client.lock('l/b', { lease });
  const waiting = client.lock('l/b', { ttl: 600 }).catch((error: unknown) => error);
  await queued(3);
  await Promise.all([client.close({ finish }), client.close({ finish })]);
  expect(await waiting).toMatchObject({ code: 'CANCELLED' });
  await queued(0);
});

it('release frees a lock that a recovered cluster has kept', async () => {
  const lock = await client.lock('l', { ttl: 600 });
  cluster.id += 1;
  cluster.member(0).disconnect();
  await aborted(lock.lostSignal);
  await lock.release();
  expect((await other.getAll('l/')).count).toBe(0);
});

describe('withLock', () => {
  it('holds the lock during its callback, and releases it also after an error', async () => {
    const error = new Error('declined');
    await expect(client.withLock('l', () => Promise.reject(error))).rejects.toBe(error);
    expect(await client.withLock('l', async (lock) => [await other.tryLock('l'), lock.held()])).toEqual([
      undefined,
      true,
    ]);
    await queued(0);
  });

  it('gives the result of its callback although the release fails', async () => {
    expect(await client.withLock('l', () => client.close().then(() => 'done'))).toBe('done');
  });

  it.each([false, true])('keeps the lock after close until its callback ends; own lease: %s', async (hasLease) => {
    const options = hasLease ? { lease: (await client.lease.grant(600)).id } : { ttl: 600 };
    const work = async ({ lostSignal }: Lock): Promise<void> => {
      await client.close({ finish: true });
      expect(lostSignal.aborted).toBe(true);
      expect(await other.tryLock('app/l', options)).toBeUndefined();
      expect((await other.getAll('app/l/')).count).toBe(1);
    };
    await client.namespace('app/').withLock('l', work, options);
    await queued(0, 'app/l/');
  });

  it('joins the queue again if it loses its place during the wait', async () => {
    await other.lock('l');
    const result = client.withLock('l', () => 'had');
    await queued(2);
    await other.delete({ prefix: 'l/' });
    expect(await result).toBe('had');
  });
});
