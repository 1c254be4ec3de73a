// Guarded writes with a fault at one chosen step.
import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import { KVService, TxnRequest } from '@understudy/protocol';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Client, type Lock } from '../src/index.js';
import type { Guard } from '../src/keyspace/guard.js';
import { type Condition, GuardScopes } from '../src/keyspace/guard-scopes.js';
import { FakeCluster } from './fake/fake-cluster.js';

const LONG = { ttl: 600 };
const REFUSED = { code: 'FAILED_PRECONDITION', outcome: 'not-applied' };

let cluster: FakeCluster;
let client: Client;
let other: Client;
beforeEach(async () => {
  cluster = await FakeCluster.start(2);
  client = new Client({ endpoints: [cluster.member(1).endpoint] }, { timeoutMs: 60_000 });
  other = new Client({ endpoints: [cluster.member(0).endpoint] }, { timeoutMs: 60_000 });
});
afterEach(async () => {
  vi.restoreAllMocks();
  await Promise.all([client.close(), other.close()]);
  await cluster.close();
});

const stored = async () => (await other.get('k')).kv?.text();

/** Holds the client's next transaction. `deliver` applies and answers it. */
function holdNextTxn(): Promise<{ deliver(): Promise<void> }> {
  const member = cluster.member(1);
  return new Promise((resolve) => {
    member.intercept = ({ name }, call, request) => {
      if (name !== 'Txn') return false;
      member.intercept = undefined;
      const txn = TxnRequest.decode(Uint8Array.from(request));
      resolve({ deliver: async () => call.respond(await other.call(KVService.methods.txn, txn)) });
      return true;
    };
  });
}

describe('a write in flight', () => {
  it("is not applied after the next holder's", async () => {
    const lock = await client.lock('l', LONG);
    const held = holdNextTxn();
    const write = lock.put('k', 'late').catch((error: unknown) => error);
    const { deliver } = await held;
    await other.lease.revoke(lock.lease);
    await other.withLock('l', () => other.put('k', 'next'));
    await deliver();
    expect([await write, await stored()]).toMatchObject([REFUSED, 'next']);
  });

  it('reports its success, although the lock is lost before the answer is read', async () => {
    const lock = await client.lock('l', LONG);
    const write = lock.put('k', 'in time');
    vi.spyOn(performance, 'now').mockReturnValueOnce(performance.now() + 600_000);
    expect(lock.held()).toBe(false);
    await write;
    expect(await stored()).toBe('in time');
  });

  it.for<[string, (lock: Lock) => Promise<unknown>]>([
    ['put', (lock) => lock.put('k', 'first', { retry: 'at-least-once' })],
    ['update', (lock) => lock.update('k', () => 'first', { markerKey: 'm' })],
  ])('has an unknown outcome if its retry is refused after an unanswered attempt: %s', async ([, send]) => {
    const lock = await client.lock('l', LONG);
    const member = cluster.member(1);
    member.intercept = ({ name }, _, request) => {
      if (name !== 'Txn') return false;
      member.intercept = undefined;
      member.disconnect();
      cluster.store.txn(TxnRequest.decode(request), { clusterId: 0, memberId: 0, revision: 0, raftTerm: 0 });
      cluster.store.revoke(lock.lease);
      return true;
    };
    const message = expect.stringContaining('may have been applied');
    await expect(send(lock)).rejects.toMatchObject({ outcome: 'unknown', lostHold: lock.key, message });
    expect(await stored()).toBe('first');
  });

  it('does not go to a restored cluster that has the key of its lock', async () => {
    const lock = await client.lock('l', LONG);
    await Promise.all([once(client.connections, 'lost'), cluster.member(1).kill()]);
    const write = lock.put('k', 'stale').catch((error: unknown) => error);
    cluster.id += 1;
    await cluster.member(1).start();
    expect([await write, await stored()]).toMatchObject([REFUSED, undefined]);
  });

  it('is not overtaken by the release, although nobody awaits it', async () => {
    const lock = await client.lock('l', LONG);
    const held = holdNextTxn();
    let write: Promise<unknown> | undefined;
    const ran = lock.run(() => {
      write = client.put('k', 'unawaited');
    });
    const { deliver } = await held;
    // Calls arrive in order, so a release would be done by now.
    await client.get('k');
    await Promise.all([deliver(), ran, write]);
    expect([await stored(), (await other.getAll('l/')).count]).toEqual(['unawaited', 0]);
  });
});

it('the lease of a lock with a callback is revoked, also if the client is closed at once', async () => {
  await client.withLock('l', () => {}, LONG);
  await client.close();
  expect(cluster.store.leases.size).toBe(0);
});

describe('a write that begins during the release', () => {
  async function writeDuringRelease(options = {}) {
    const lock = await client.lock('l', LONG);
    const held = holdNextTxn();
    const value = Buffer.from('new');
    const write = new Promise((resolve) => {
      void lock.run(() => {
        void held.then(() => {
          resolve(
            client.put('k', value, options).then(
              () => 'made',
              (error: unknown) => error,
            ),
          );
          value.fill(0);
        });
      });
    });
    return { lock, write, ...(await held) };
  }

  it('is made once the cluster confirms the release', async () => {
    const { write, deliver } = await writeDuringRelease();
    await deliver();
    expect([await write, await stored()]).toEqual(['made', 'new']);
  });

  it('is refused if the answer shows that the lock was lost', async () => {
    const { lock, write, deliver } = await writeDuringRelease();
    await other.lease.revoke(lock.lease);
    await deliver();
    expect([await write, await stored()]).toMatchObject([REFUSED, undefined]);
  });

  it.for(['timeoutMs', 'signal'])('obeys its %s', async (option) => {
    const { write } = await writeDuringRelease({ [option]: option === 'signal' ? AbortSignal.timeout(200) : 1 });
    expect(await write).toMatchObject({ code: 'DEADLINE_EXCEEDED', outcome: 'not-applied' });
  });
});

describe('a connection that a lost callback has opened', () => {
  it.for(['open', 'clusterSignal', 'view'])('does not guard the listeners of other code: %s', async (source) => {
    const view = await client.view('k');
    const write = new Promise((resolve) => {
      const listener = (): void => resolve(client.put('k', 'heard'));
      if (source === 'open') client.connections.once('open', listener);
      else if (source === 'view') view.once('connected', listener);
      else client.clusterSignal.addEventListener('abort', listener);
    });
    await client.withLock('l', async (lock) => {
      await Promise.all([once(lock.lostSignal, 'abort'), other.delete(lock.key)]);
      if (source === 'clusterSignal') cluster.id += 1;
      client.setEndpoints([cluster.member(0).endpoint]);
      await Promise.all([client.get('k'), cluster.member(1).kill(), write]);
    });
  });
});

it('a write outside every lock is sent as it is, also while a lock is held elsewhere', async () => {
  const gate = new EventTarget();
  const ran = (await client.lock('l', LONG)).run(() => once(gate, 'open'));
  await client.put('k', '');
  gate.dispatchEvent(new Event('open'));
  await ran;
  expect(cluster.member(1).countOf('Put')).toBe(1);
});

it('promises are tracked only while a scope may guard something', () => {
  const storage = new AsyncLocalStorage<readonly Condition[]>();
  const [run, disable] = [vi.spyOn(storage, 'run'), vi.spyOn(storage, 'disable')];
  const scopes = new GuardScopes(storage);
  scopes.outside(() => scopes.capture()(() => {}));
  expect(run).not.toHaveBeenCalled();
  const releases: (() => void)[] = [];
  const guard = { onRelease: (listener: () => void) => void releases.push(listener) } as Guard;
  for (const _ of [1, 2]) scopes.open({ client, guard, endsWithRelease: true });
  expect(releases.map((release) => [release(), disable.mock.calls.length][1])).toEqual([0, 1]);
});
