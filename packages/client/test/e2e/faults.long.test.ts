// The faults that a client survives on each route.
import { once } from 'node:events';
import { expectEventually, lacks, TestCluster, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Client, type ClientOptions } from '../../src/index.js';
import { DIRECT, type Entrance, GRPC_PROXY, NGINX, STANDBY } from './routes.js';

const AGAIN = { retry: 'at-least-once', timeoutMs: 3000 } as const;

describe.skipIf(lacks('etcd', 'nginx')).each([
  { route: DIRECT, kind: 'understudy', transport: 'websocket' },
  { route: DIRECT, kind: 'understudy', transport: 'grpc' },
  { route: DIRECT, kind: 'etcd', transport: 'auto' },
  { route: STANDBY, kind: 'understudy', transport: 'websocket' },
  { route: STANDBY, kind: 'understudy', transport: 'grpc' },
  { route: NGINX, kind: 'understudy', transport: 'auto' },
  { route: NGINX, kind: 'etcd', transport: 'auto' },
  { route: GRPC_PROXY, kind: 'etcd', transport: 'auto' },
] as const)('$kind $route.name, by $transport', ({ route, kind, transport }) => {
  let cluster: TestCluster;
  let entrance: Entrance;
  let operator: Client;
  beforeAll(async () => {
    cluster = await TestCluster.start({ kind });
    operator = new Client({ endpoints: cluster.endpoints });
    entrance = await route.open(cluster);
  });
  afterAll(async () => {
    await Promise.all([operator?.close(), entrance?.close()]);
    await cluster?.stop();
  });

  const connect = (options: ClientOptions = {}) =>
    new Client({ endpoints: entrance.endpoints }, { ...options, transport });

  it.each([
    ['frozen leader', 'SIGSTOP', true],
    ['frozen follower', 'SIGSTOP', false],
    ['killed leader', 'SIGKILL', true],
  ] as const)('locks, watches and views outlast a %s, and new clients connect', async (key, signal, leads) => {
    const users = [];
    // One after the other, so that a proxy spreads their streams over the members.
    for (const n of [1, 2, 3]) {
      // A view's read that a proxy passes to the frozen member takes the whole timeout.
      const client = connect({ timeoutMs: 5000, keepAliveMs: 2000 });
      onTestFinished(() => client.close());
      const lock = await client.lock(`${key}/${n}`, { ttl: 60 });
      const watcher = client.watch(key);
      await watcher.started;
      users.push({ client, lock, watcher, view: await client.view(key), history: client.clusterSignal });
    }
    const leader = await cluster.leader();
    const { process, clientUrl } = cluster.members.find((member) => (member === leader) === leads)!;
    process.signal(signal);
    onTestFinished(async () => {
      if (process.running) process.signal('SIGCONT');
      else process.start();
      await process.answers(`${clientUrl}/health`);
    });

    await waitUntil('a write works', () => operator.put(key, 'during', AGAIN));
    for (const { client, lock, watcher, view, history } of users) {
      await using newcomer = connect();
      await Promise.all([once(newcomer.connections, 'open'), waitUntil('it reads', () => newcomer.get(key, AGAIN))]);
      expect((await watcher.updates().next()).value?.events[0]?.kv.text()).toBe('during');
      await expectEventually('the view is current', () => view.connected && view.get(key)?.text() === 'during');
      await client.lease.keepAliveOnce(lock.lease, { timeoutMs: 30_000 });
      expect([lock.held(), history.aborted]).toEqual([true, false]);
    }
  });

  it('a renewal and a new watch pass a backlog of writes', async () => {
    await using client = connect({ timeoutMs: 120_000, maxPendingCalls: 100_000 });
    const { id } = await client.lease.grant(60);
    let written = 0;
    for (let n = 0; n < 100_000; n += 1) {
      client.put('backlog', '').then(
        () => written++,
        () => {},
      );
    }
    await Promise.all([client.lease.keepAliveOnce(id), client.watch('other').started]);
    expect(written).toBeLessThan(50_000);
  });
});
