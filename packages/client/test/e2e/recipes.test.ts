// Optimistic transactions and registered keys, at a real server.
import { once } from 'node:events';
import { expectEventually, type TestCluster } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Client, Keyspace, Transaction } from '../../src/index.js';
import { describeWays, START_MS } from './ways.js';

describeWays('one server', (way) => {
  let cluster: TestCluster;
  let client: Client;
  let other: Client;
  const connect = () => way.connect({ endpoints: cluster.endpoints }, { timeoutMs: 30_000 });
  beforeAll(async () => {
    cluster = await way.start({ voters: 1 });
    [client, other] = [connect(), connect()];
  }, START_MS);
  afterAll(async () => {
    await Promise.all([client?.close(), other?.close()]);
    await cluster?.stop();
  });

  const stored = async (key: string) => (await other.get(key)).kv?.text();
  const number = async (tx: Transaction, key: string) => Number((await tx.get(key))?.text() ?? 0);

  describe('transact', () => {
    it('applies each of many concurrent transfers once, and no reader sees half of one', async () => {
      const accounts = ['a', 'b', 'c'];
      const transfer = (keys: Keyspace, n: number) =>
        keys.namespace('bank/').transact(async (tx) => {
          const balances = await Promise.all(accounts.map((account) => number(tx, account)));
          expect(balances.reduce((sum, balance) => sum + balance)).toBe(0);
          tx.put('a', String(balances[0]! - 1));
          tx.put(accounts[1 + (n % 2)]!, String(balances[1 + (n % 2)]! + 1));
          return balances[0];
        });
      const seen = await Promise.all(Array.from({ length: 20 }, (_, n) => transfer(n % 3 ? client : other, n)));
      expect(new Set(seen).size).toBe(20);
      expect((await other.getAll('bank/')).kvs.map((kv) => kv.text())).toEqual(['-20', '10', '10']);
    });

    it('reads one revision, and runs again if a key that it has only read was created', async () => {
      const seen: number[] = [];
      await client.transact(async (tx) => {
        await tx.get('skew/first');
        if (seen.length === 0) await other.put('skew/second', '1');
        seen.push(await number(tx, 'skew/second'));
        tx.put('skew/result', String(seen.at(-1)));
      });
      expect([seen, await stored('skew/result')]).toEqual([[0, 1], '1']);
    });

    it('runs again if its revision is compacted, also if its callback hides the error', async () => {
      let attempts = 0;
      const result = await client.transact(async (tx) => {
        await tx.get('compacted/first');
        if (++attempts === 1) {
          await other.put('compacted/second', '1');
          await other.compact((await other.put('compacted/second', '2')).header.revision);
        }
        return number(tx, 'compacted/second').catch(() => 'hidden');
      });
      expect([attempts, result]).toEqual([2, 2]);
    });

    it('reads its own writes, and stores the last one of each key', async () => {
      const { id: lease } = await client.lease.grant(60);
      await other.put('own/deleted', 'old');
      const seen = await client.transact(async (tx) => {
        tx.delete('own/put');
        tx.put('own/put', 'new', { lease });
        tx.put('own/deleted', 'new');
        tx.delete('own/deleted');
        return [(await tx.get('own/put'))?.text(), await tx.get('own/deleted')];
      });
      expect(seen).toEqual(['new', undefined]);
      expect((await other.getAll('own/')).kvs.map((kv) => [kv.keyText(), kv.lease])).toEqual([['own/put', lease]]);
    });

    it('stores nothing if its callback throws, if it uses up its attempts, or after its end', async () => {
      const declined = new Error('declined');
      const failing = (tx: Transaction) => {
        tx.put('nothing', '');
        throw declined;
      };
      await expect(client.transact(failing)).rejects.toBe(declined);
      const outrun = async (tx: Transaction) => {
        await other.put('contended', String((await number(tx, 'contended')) + 1));
        tx.put('nothing', '');
      };
      await expect(client.transact(outrun, { maxAttempts: 3 })).rejects.toMatchObject({ code: 'ABORTED' });
      const ended = await client.transact((tx) => tx);
      expect(() => ended.put('nothing', '')).toThrow('the transaction has ended');
      expect([await stored('nothing'), await stored('contended')]).toEqual([undefined, '3']);
    });

    it.for(['unread', 'read', 'written'])(
      'stores nothing if a read of a key that is %s is not awaited',
      async (how) => {
        let forgotten: Promise<void> | undefined;
        const transfer = client.transact(async (tx) => {
          if (how === 'read') await tx.get('half/to');
          if (how === 'written') tx.put('half/to', '0');
          tx.put('half/from', '70');
          forgotten = number(tx, 'half/to').then((balance) => tx.put('half/to', String(balance + 30)));
        });
        const refusal = { code: 'INVALID_ARGUMENT', outcome: 'not-applied', message: expect.stringContaining('await') };
        await expect(transfer).rejects.toMatchObject(refusal);
        await expect(forgotten).resolves.toBeUndefined();
        expect((await other.getAll('half/')).kvs).toEqual([]);
      },
    );

    it('rejects with the error of its callback alone, also if a read is pending', async () => {
      const declined = new Error('declined');
      let pending: Promise<void> | undefined;
      const failing = (tx: Transaction) => {
        pending = tx.get('declined').then(() => tx.put('declined', ''));
        throw declined;
      };
      await expect(client.transact(failing)).rejects.toBe(declined);
      await expect(pending).resolves.toBeUndefined();
      expect(await stored('declined')).toBeUndefined();
    });
  });

  describe('a registered key', () => {
    it.for(['lease', 'key'])('is stored again, with its latest value, after the loss of its %s', async (what) => {
      await using registration = await client.namespace('services/').register(what, 'first');
      await registration.set('second');
      const { kv } = await other.get(`services/${what}`);
      const events = [once(registration, 'lost').then(() => registration.registered), once(registration, 'restored')];
      await (what === 'key' ? other.delete(kv!.key) : other.lease.revoke(kv!.lease));
      expect(await Promise.all(events)).toEqual([false, []]);
      expect([await stored(`services/${what}`), registration.registered]).toEqual(['second', true]);
    });

    it('outlasts an outage that is longer than its lease, without a gap', { tags: ['slow'] }, async () => {
      await using registration = await client.register('outage', 'up', { ttl: 5 });
      const before = (await other.get('outage')).kv!;
      const { process } = cluster.members[0]!;
      await Promise.all([once(registration, 'lost'), process.end('SIGKILL')]);
      process.start();
      await once(registration, 'restored');
      const after = (await other.get('outage')).kv!;
      expect(after.lease).not.toBe(before.lease);
      expect(after.createRevision).toBe(before.createRevision);
    });

    it('is left to a successor that takes it over, and comes back when that goes', async () => {
      const changes = other.watch('shared');
      await changes.started;
      await using first = await client.register('shared', 'first');
      const [second] = await Promise.all([other.register('shared', 'second'), once(first, 'lost')]);
      // It waits for the turn of the background work, and is refused without a write.
      await expect(first.set('v'.repeat(1_600_000))).rejects.toThrow();
      await Promise.all([second.close(), once(first, 'restored')]);
      await using _third = await other.register('shared', 'third');
      await first.close();
      const values: string[] = [];
      for await (const { kv } of changes) if (values.push(kv.text()) === 5) break;
      expect([values, await stored('shared')]).toEqual([['first', 'second', '', 'first', 'third'], 'third']);
    });

    it.for(['close', 'its signal', "the client's close"])('is deleted by %s', async (how) => {
      await using own = connect();
      const abort = new AbortController();
      const registration = await own.register(how, '', { ttl: 600, signal: abort.signal });
      if (how === 'its signal') abort.abort();
      else await (how === 'close' ? registration : own).close();
      await expectEventually('the key is gone', async () => (await stored(how)) === undefined);
      await expect(registration.set('late')).rejects.toMatchObject({ code: 'CANCELLED' });
      expect(registration.registered).toBe(false);
    });

    it('keeps its value if another is refused, and leaves no lease if the first is', async () => {
      await using own = connect();
      const leases = async () => (await own.lease.leases()).leases.map(({ id }) => id);
      const before = await leases();
      await expect(own.register('', 'value')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
      expect(before).toEqual(expect.arrayContaining(await leases()));
      const registration = await own.register('kept', 'small');
      await expect(registration.set('v'.repeat(1_600_000))).rejects.toMatchObject({ outcome: 'not-applied' });
      await Promise.all([once(registration, 'restored'), other.delete('kept')]);
      expect(await stored('kept')).toBe('small');
    });

    it('is not stored again by a former leader, and ends with that reason', async () => {
      const leadership = await client.election.campaign('announcer', '');
      const registration = await leadership.run(() => client.register('address', 'former'));
      const reasons: unknown[] = [];
      registration.on('ended', (error) => reasons.push(error));
      await other.delete('address');
      await expectEventually('it is refused', () => registration.error?.lostHold === leadership.key);
      const reason = { code: 'FAILED_PRECONDITION', outcome: 'not-applied', lostHold: leadership.key };
      expect(reasons).toMatchObject([reason]);
      await expect(registration.set('late')).rejects.toMatchObject(reason);
      expect(await stored('address')).toBeUndefined();
    });
  });
});
