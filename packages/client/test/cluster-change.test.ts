import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Client, type ClientDeps, Mirror } from '../src/index.js';
import { eventually } from './eventually.js';
import { FakeCluster } from './fake/fake-cluster.js';

let first: FakeCluster;
let second: FakeCluster;
const clients: Client[] = [];
beforeEach(async () => {
  [first, second] = await Promise.all([FakeCluster.start(), FakeCluster.start()]);
  second.id = 0xc2;
});
afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await Promise.all([first.close(), second.close()]);
});

const clusterChange = { reason: 'other-cluster', expectedId: 0xc1, foundId: 0xc2 };
const failureOf = (work: Promise<unknown>): Promise<unknown> => work.catch((error: unknown) => error);

function connect(deps: Partial<ClientDeps> = {}): Client {
  const client = new Client({ endpoints: first.endpoints, random: () => 0, ...deps });
  clients.push(client);
  return client;
}

/** The second cluster takes the port of the first. */
async function replace(): Promise<void> {
  await Promise.all([first.close(), second.close()]);
  second.member(0).port = first.member(0).port;
  await second.member(0).start();
}

describe('another cluster at the same address', () => {
  it('ends watches, keepers, locks and waits, and serves later calls', async () => {
    const client = connect();
    const watcher = client.watch('k');
    await watcher.started;
    const watched = failureOf(watcher.updates().next());
    const keeper = client.lease.keepAlive((await client.lease.grant(60)).id);
    const lock = await client.lock('l', { lease: (await client.lease.grant(60)).id });
    const waiting = failureOf(client.lock('l'));
    await eventually(async () => (await client.getAll('l/')).count === 2, 'both are in the queue');
    await replace();
    expect(await watched).toMatchObject({ code: 'OUT_OF_RANGE', clusterChange });
    for (const error of [keeper.lostSignal.reason, lock.lostSignal.reason, await waiting]) {
      expect(error).toMatchObject({ code: 'NOT_FOUND', clusterChange });
    }
    await client.put('k', '');
    expect([client.clusterId, client.clusterSignal.aborted]).toEqual([0xc2, false]);
  });

  it('receives neither a retried write nor a call with the previous clusterSignal', async () => {
    const client = connect();
    first.member(0).intercept = ({ name }) => name === 'Put';
    const retried = failureOf(client.put('k', '', { retry: 'at-least-once' }));
    await eventually(() => first.member(0).countOf('Put') === 1, 'the write has arrived');
    await Promise.all([once(client.connections, 'lost'), first.close()]);
    const bound = failureOf(client.put('k', '', { signal: client.clusterSignal }));
    await replace();
    expect(await retried).toMatchObject({ outcome: 'unknown', clusterChange });
    expect(await bound).toMatchObject({ outcome: 'not-applied', clusterChange });
    expect(second.member(0).countOf('Put')).toBe(0);
  });

  it('ends a watch whose endpoint option is that address', async () => {
    await using own = await FakeCluster.start();
    const watcher = connect({ endpoints: own.endpoints }).watch('k', { endpoint: first.member(0).endpoint });
    await watcher.started;
    await replace();
    await expect(watcher.updates().next()).rejects.toMatchObject({ clusterChange });
  });

  it('does not overwrite the mirror of the previous cluster', async () => {
    await using third = await FakeCluster.start();
    const [source, destination] = [connect(), connect({ endpoints: third.endpoints })];
    await source.put('k', '');
    const mirror = new Mirror(source, destination);
    const ended = failureOf(mirror.run());
    await eventually(() => mirror.revision > 0, 'the copy is made');
    await replace();
    expect(await ended).toMatchObject({ clusterChange });
    expect((await destination.get('k')).kv).toBeDefined();
  });
});

describe('a lower revision with the same id', () => {
  it.each([true, false])('ends watches (the cluster has a leader at the reconnect: %s)', async (hasLeader) => {
    const client = connect();
    await client.put('k', '');
    const watcher = client.watch('k');
    await watcher.started;
    second.id = first.id;
    if (!hasLeader) second.elect(undefined);
    await Promise.all([once(client.connections, 'open'), replace()]);
    second.elect(second.member(0));
    await expect(watcher.updates().next()).rejects.toMatchObject({ clusterChange: { reason: 'rolled-back' } });
  });

  it('ends nothing if the member only lags', async () => {
    const client = connect();
    await client.put('k', '');
    const { clusterSignal } = client;
    first.store.revision -= 1;
    first.member(0).intercept = ({ name }) => {
      if (name === 'MemberList') first.store.revision += 1;
      return false;
    };
    first.member(0).disconnect();
    await once(client.connections, 'open');
    expect(clusterSignal.aborted).toBe(false);
  });
});

describe('endpoints of two clusters', () => {
  it.each([
    ['is unreachable', () => first.close()],
    ['stays without a leader', () => first.elect(undefined)],
  ])('serve calls from the first until it %s', { timeout: 15_000 }, async (_, fail) => {
    const client = connect();
    await client.put('k', '');
    client.setEndpoints([...first.endpoints, ...second.endpoints]);
    expect((await client.maintenance.status(second.member(0).endpoint)).header?.clusterId).toBe(0xc2);
    for (const _ of [1, 2]) expect((await client.get('k', { consistency: 'serializable' })).kv).toBeDefined();
    await Promise.all([once(client.clusterSignal, 'abort'), fail()]);
    expect((await client.put('k', '')).header.clusterId).toBe(0xc2);
  });
});

describe('a pinned client', () => {
  it('sends nothing to another cluster', async () => {
    const client = connect({ clusterId: '00000000000000c1', auth: { user: 'u', password: 'secret' } });
    const { lostSignal } = await client.lock('l');
    await Promise.all([once(lostSignal, 'abort'), replace()]);
    const calls = [
      client.delete({ prefix: '' }),
      client.maintenance.status(second.member(0).endpoint),
      client.watch('k').started,
      client.ladder.picture(),
    ];
    for (const error of await Promise.all(calls.map(failureOf))) {
      expect(error).toMatchObject({ code: 'FAILED_PRECONDITION', outcome: 'not-applied', clusterChange });
    }
    expect(second.member(0).calls).toEqual([]);
  });

  it('finds its cluster among the endpoints', async () => {
    await connect({ endpoints: [...first.endpoints, ...second.endpoints], clusterId: 0xc2 }).put('k', '');
    expect(first.member(0).calls).toEqual([]);
  });

  it.each([0, 1.5, '', 'prod', '1ffffffffffffffff'])('refuses the id %j', (clusterId) => {
    expect(() => connect({ clusterId })).toThrow('clusterId');
  });
});
