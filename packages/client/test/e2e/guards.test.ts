// Writes under locks and leaderships, at a real server.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { KVService, PutRequest } from '@understudy/protocol';
import { type TestCluster, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type Client, compare, type Keyspace, type Leadership, type Lock, op } from '../../src/index.js';
import { describeWays, START_MS } from './ways.js';

const PAUSED_HOLDER = new URL('../fixtures/paused-holder.mjs', import.meta.url);
const REFUSED = { code: 'FAILED_PRECONDITION', outcome: 'not-applied', retryable: false };

type Writer = Pick<Lock, 'put' | 'delete' | 'txn' | 'update' | 'transact'>;

const WRITES: Readonly<Record<string, (keys: Writer, key: string, options?: { unguarded: true }) => Promise<unknown>>> =
  {
    put: (keys, key, options) => keys.put(key, 'new', options),
    delete: (keys, key, options) => keys.delete({ prefix: key }, options),
    txn: (keys, key, options) => keys.txn({ success: [op.put(key, 'new')] }, options),
    'the other branch of txn': (keys, key, options) =>
      keys
        .txn()
        .when(compare.version(key, '=', 0))
        .otherwise(op.put(key, 'new'))
        .commit(options),
    update: (keys, key, options) => keys.update(key, () => 'new', options),
    transact: (keys, key, options) => keys.transact((tx) => tx.put(key, 'new'), options),
  };

/** Starts work that waits until the returned function is called. */
function later<T>(work: () => Promise<T>): () => Promise<T> {
  const gate = new EventTarget();
  const result = once(gate, 'open').then(work);
  return () => {
    gate.dispatchEvent(new Event('open'));
    return result;
  };
}

describeWays('guarded writes', (way) => {
  let cluster: TestCluster;
  let client: Client;
  let other: Client;
  let names = 0;
  beforeAll(async () => {
    cluster = await way.start({ voters: 1 });
    const connect = () => way.connect({ endpoints: cluster.endpoints }, { timeoutMs: 30_000 });
    [client, other] = [connect(), connect()];
  }, START_MS);
  afterAll(async () => {
    await Promise.all([client?.close(), other?.close()]);
    await cluster?.stop();
  });

  const stored = async (key: string) => (await other.get(key)).kv?.text();
  /** A key with the value `old`, and the name of a lock. */
  async function prepare(): Promise<[key: string, name: string]> {
    const key = `key-${++names}.`;
    await other.put(key, 'old');
    return [key, `lock-${names}`];
  }

  const takeAway = ({ lease }: Lock | Leadership) => other.lease.revoke(lease);

  describe.for(Object.entries(WRITES))('%s', ([, write]) => {
    it('takes effect in a callback only while the lock is held, unless it is unguarded', async () => {
      const [key, name] = await prepare();
      await client.withLock(name, async (lock) => {
        await write(client, key);
        expect(await stored(key)).not.toBe('old');
        await other.put(key, 'old');
        await takeAway(lock);
        await expect(write(client, key)).rejects.toMatchObject({ ...REFUSED, lostHold: lock.key });
        expect([await stored(key), lock.lostSignal.aborted]).toEqual(['old', true]);
        await write(client, key, { unguarded: true });
        expect(await stored(key)).not.toBe('old');
      });
    });

    it('takes effect through a handle only until its release', async () => {
      const [key, name] = await prepare();
      const lock = await client.namespace('key').lock(name);
      await write(lock, key.slice('key'.length));
      expect(await stored(key)).not.toBe('old');
      await Promise.all([other.put(key, 'old'), lock.release()]);
      await expect(write(lock, key.slice('key'.length))).rejects.toMatchObject(REFUSED);
      expect(await stored(key)).toBe('old');
    });
  });

  it('a holder that was paused beyond its lease does not overwrite its successor', { tags: ['slow'] }, async () => {
    const [key, name] = await prepare();
    const holder = fork(PAUSED_HOLDER, [`${cluster.endpoints}`, name, key], { execArgv: [] });
    onTestFinished(() => void holder.kill('SIGKILL'));
    await once(holder, 'message');
    await other.withLock(name, () => other.put(key, 'successor'));
    holder.kill('SIGCONT');
    expect(await once(holder, 'message')).toMatchObject([
      { code: 'FAILED_PRECONDITION', outcome: 'not-applied' },
      undefined,
    ]);
    expect(await stored(key)).toBe('successor');
  });

  it('the results are those of the same writes without a lock', async () => {
    const play = async (keys: Keyspace) => {
      const results = [
        await keys.put('a', '1'),
        await keys.put('a', '2', { prevKv: true }),
        await keys.txn({ compare: [compare.value('a', '=', '1')], failure: [op.put('b', '3'), op.get('a')] }),
        await keys.txn({ success: [op.txn({ compare: [compare.value('b', '=', '3')], success: [op.delete('b')] })] }),
        await keys.txn({ success: Array.from({ length: 128 }, (_, n) => op.put(`c${n}`, '')) }),
        await keys.delete('a', { prevKv: true }),
      ];
      const { header } = await keys.get('a');
      expect(results.map((result) => result.header)).toEqual(
        [5, 4, 3, 2, 1, 0].map((age) => ({ ...header, revision: header.revision - age })),
      );
      return JSON.stringify(results, (name, value) => (/^header$|Revision$/.test(name) ? undefined : value));
    };
    const plain = await play(client.namespace('plain/'));
    expect(await client.withLock('results', () => play(client.namespace('guarded/')))).toBe(plain);
  });

  it('a lost lock guards namespaces and raw calls, but not reads, leases, locks or other clients', async () => {
    const [key, name] = await prepare();
    await client.namespace('locks/').withLock(name, async (lock) => {
      await takeAway(lock);
      await expect(client.namespace('app/').put(key, '')).rejects.toMatchObject(REFUSED);
      const request = PutRequest.create({ key: Buffer.from(key) });
      await expect(client.call(KVService.methods.put, request)).rejects.toThrow('{ unguarded: true }');
      await client.txn({ success: [op.get(key)] });
      await client.lease.revoke((await client.lease.grant(60)).id);
      await using leadership = await client.election.campaign(name, 'first');
      await leadership.proclaim('second');
      await other.put(key, 'other');
    });
    expect(await other.election.leader(name)).toBeUndefined();
  });

  it.for(['outer', 'inner'] as const)('nested locks both guard a write; the %s one is lost', async (which) => {
    const [key, name] = await prepare();
    await client.withLock(`${name}-outer`, (outer) =>
      client.withLock(`${name}-inner`, async (inner) => {
        await client.put(key, 'both');
        const [lost, kept] = which === 'outer' ? [outer, inner] : [inner, outer];
        await takeAway(lost);
        await expect(inner.put(key, 'one')).rejects.toMatchObject({ ...REFUSED, lostHold: lost.key });
        expect([await stored(key), kept.held()]).toEqual(['both', true]);
      }),
    );
  });

  describe('work that a callback has started', () => {
    it.for([false, true])('is free after the release; the caller provides the lease: %s', async (hasLease) => {
      const [key, name] = await prepare();
      const options = hasLease ? { lease: (await client.lease.grant(60)).id } : {};
      const write = await client.withLock(name, () => later(() => client.put(key, 'new')), options);
      await write();
      expect(await stored(key)).toBe('new');
    });

    it.for([false, true])(
      'stays guarded after a loss that only the release shows; a given lease: %s',
      async (hasLease) => {
        const [key, name] = await prepare();
        const options = hasLease ? { lease: (await client.lease.grant(60)).id } : {};
        const work = (lock: Lock) => other.delete(lock.key).then(() => later(() => client.put(key, 'new')));
        await expect((await client.withLock(name, work, options))()).rejects.toMatchObject(REFUSED);
      },
    );

    it('stays guarded after the end of a leadership', async () => {
      const [key, name] = await prepare();
      const leadership = await client.election.campaign(name, '');
      const write = await leadership.run(() => client.put(key, 'led').then(() => later(() => client.put(key, 'late'))));
      await expect(write()).rejects.toMatchObject({ ...REFUSED, lostHold: leadership.key });
      expect([await stored(key), await other.election.leader(name)]).toEqual(['led', undefined]);
    });

    it('may take a lost lock again, but no other lock frees it', async () => {
      const [key, name] = await prepare();
      await client.withLock(name, async (lock) => {
        await takeAway(lock);
        await expect(client.withLock(`${name}-b`, () => client.put(key, 'b'))).rejects.toMatchObject(REFUSED);
        await client.withLock(name, () => client.put(key, 'again'));
      });
      expect(await stored(key)).toBe('again');
    });

    it('includes the listeners of lostSignal', async () => {
      const [key, name] = await prepare();
      const work = (lock: Lock) =>
        new Promise((resolve) => {
          lock.lostSignal.addEventListener('abort', () => resolve(client.put(key, 'new')));
          void takeAway(lock);
        });
      await expect(client.withLock(name, work)).rejects.toMatchObject(REFUSED);
    });
  });

  it('a callback that begins after the release writes nothing', async () => {
    const [key, name] = await prepare();
    const lock = await client.lock(name);
    await lock.release();
    await expect(lock.run(() => client.put(key, 'new'))).rejects.toMatchObject(REFUSED);
  });

  describe('a key without a lease', () => {
    const refusal = { ...REFUSED, message: expect.stringContaining('"orders/42/total" has no lease') };
    beforeAll(async () => void (await other.put('orders/42/total', '10')));

    it.for<[string, (keys: Keyspace) => Promise<unknown>]>([
      ['lock', (keys) => keys.withLock('orders/42', () => {})],
      ['tryLock', (keys) => keys.tryLock('orders/42')],
      ['campaign', (keys) => keys.election.campaign('orders/42', '')],
      ['leader', (keys) => keys.election.leader('orders/42')],
      ['observe', (keys) => keys.election.observe('orders/42').next()],
    ])('is named by %s, which leaves nothing behind', async ([, call]) => {
      await expect(call(client)).rejects.toMatchObject(refusal);
      expect((await other.getAll('orders/')).count).toBe(1);
    });

    it('is told from a holder, for which a caller waits', async () => {
      const holder = await other.lock('held');
      const waiting = client.withLock('held', () => 'had');
      await waitUntil('it waits', async () => (await other.getAll('held/')).count === 2);
      expect(await client.tryLock('held')).toBeUndefined();
      await holder.release();
      expect(await waiting).toBe('had');
    });

    it('is not made by a lock', async () => {
      await expect(client.lock('zero', { lease: 0 })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    });
  });
});
