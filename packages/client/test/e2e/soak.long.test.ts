// Updates, locks and views on each route, beside a saturating client, while members are killed, frozen and slowed.

import { setTimeout as sleep } from 'node:timers/promises';
import { expectEventually, lacks, type ServerProcess, sized, TestCluster, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { Client, type ClientError, type KeyValue, type Lock } from '../../src/index.js';
import { DIRECT, GRPC_PROXY, NGINX, STANDBY } from './routes.js';
import { addLearner } from './ways.js';

const SECONDS = sized({ smallest: 60, full: 600 });
const CALM_MS = 8000;
/** Longer than a lock's default lease. */
const FAULT_MS = 12_000;
/** More than nginx takes on one connection. */
const IMPORTERS = 200;
/** Keeps the load within what two cores can do. */
const PACE_MS = 50;

class Workload {
  readonly acknowledged = new Set<number>();
  readonly unknown = new Set<number>();
  readonly tokens: number[] = [];
  readonly holders = new Set<Lock>();
  overlaps = 0;
  failures = 0;
  isOver = false;
  private updates = 0;

  /** Appends an id of its own to one of many lists. */
  async update(client: Client): Promise<void> {
    const id = ++this.updates;
    const key = `lists/${Math.floor(id / 100)}`;
    try {
      await client.update(key, (old) => JSON.stringify([...(old?.json<number[]>() ?? []), id]), {
        markerKey: `marker/${key}`,
      });
      this.acknowledged.add(id);
    } catch (error) {
      if ((error as ClientError).outcome === 'unknown') this.unknown.add(id);
      throw error;
    }
  }

  lock(client: Client): Promise<void> {
    return client.withLock('lock', async (lock) => {
      this.overlaps += this.holders.size;
      this.tokens.push(lock.fencingToken);
      this.holders.add(lock);
      await sleep(PACE_MS);
      this.holders.delete(lock);
    });
  }

  async repeat(work: () => Promise<unknown>, paceMs = PACE_MS): Promise<void> {
    for (; !this.isOver; await sleep(paceMs)) await work().catch(() => this.failures++);
  }
}

const contentOf = (kvs: readonly KeyValue[]): string => JSON.stringify(kvs);

const FAULTS: readonly ((member: ServerProcess) => Promise<unknown>)[] = [
  function kill(member) {
    member.signal('SIGKILL');
    return sleep(FAULT_MS);
  },
  // A leader of etcd that wakes after a lease's time may revoke the lease, so this one never wakes.
  async function hang(member) {
    member.signal('SIGSTOP');
    await sleep(FAULT_MS);
    await member.end('SIGKILL');
  },
  async function pause(member) {
    member.signal('SIGSTOP');
    await sleep(FAULT_MS / 2);
    member.signal('SIGCONT');
  },
  async function slowDown(member) {
    for (const endMs = performance.now() + FAULT_MS; performance.now() < endMs; await sleep(50)) {
      member.signal('SIGSTOP');
      await sleep(300);
      member.signal('SIGCONT');
    }
  },
];

it.skipIf(lacks('etcd', 'nginx')).for([
  { route: DIRECT, kind: 'etcd' },
  { route: STANDBY, kind: 'understudy' },
  { route: NGINX, kind: 'etcd' },
  { route: NGINX, kind: 'understudy' },
  { route: GRPC_PROXY, kind: 'etcd' },
] as const)(
  '$kind $route.name: no update is lost or doubled, no lock is shared or lost, and views equal the store',
  { timeout: (SECONDS + 240) * 1000 },
  async ({ route, kind }) => {
    const cluster = await TestCluster.start({ kind });
    onTestFinished(() => cluster.stop());
    await using operator = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 60_000 });
    if (route === DIRECT) await addLearner(cluster, operator);
    const { endpoints, close } = await route.open(cluster);
    onTestFinished(async () => void (await close()));
    const clients = [1, 2, 3].map(() => new Client({ endpoints }));
    onTestFinished(async () => void (await Promise.all(clients.map((client) => client.close()))));
    const views = await Promise.all(clients.map((client) => client.view({ prefix: 'lists/' })));
    // The reference asks for this time behind etcd's proxy.
    const ttl = route === GRPC_PROXY ? 60 : undefined;
    const held = await Promise.all(clients.map((client, n) => client.lock(`held/${n}`, { ttl })));
    const histories = clients.map(({ clusterSignal }) => clusterSignal);
    const load = new Workload();
    const workers = clients.flatMap((client) => [
      load.repeat(() => load.update(client)),
      load.repeat(() => load.lock(client)),
    ]);
    let imported = 0;
    for (let n = 0; n < IMPORTERS; n += 1) {
      workers.push(load.repeat(() => clients[0]!.put(`import/${n}`, '').then(() => imported++), 0));
    }
    onTestFinished(() => {
      load.isOver = true;
    });

    let faults = 0;
    for (const endMs = performance.now() + SECONDS * 1000; performance.now() < endMs; faults += 1) {
      await sleep(CALM_MS);
      const { header } = await operator.put('lists/now', '[]', { retry: 'at-least-once' });
      for (const view of views) {
        await expectEventually('the view has caught up', () => view.revision >= header.revision);
        const { kvs, revision } = view;
        expect(contentOf(kvs)).toBe(contentOf((await operator.getAll('lists/', { revision })).kvs));
      }
      const leader = await cluster.leader();
      const hitsLeader = (faults + Math.floor(faults / FAULTS.length)) % 2 === 0;
      const { process } = cluster.members.find((member) => (member === leader) === hitsLeader)!;
      await FAULTS[faults % FAULTS.length]!(process);
      for (const { lostSignal } of held) expect(lostSignal.reason, `fault ${faults}`).toBeUndefined();
      await waitUntil('it is compacted', async () => operator.compact((await operator.get('now')).header.revision));
      if (!process.running) process.start();
    }
    load.isOver = true;
    await Promise.all(workers);

    const { acknowledged, unknown, tokens, failures } = load;
    console.log(
      `${faults} faults: ${acknowledged.size} updates, ${unknown.size} unknown, ${tokens.length} locks, ${imported} puts, ${failures} failed calls`,
    );
    const stored = (await operator.getAll('lists/')).kvs.flatMap((kv) => kv.json<number[]>());
    expect(new Set(stored).size).toBe(stored.length);
    expect(stored.filter((id) => !unknown.has(id)).sort()).toEqual([...acknowledged].sort());
    expect(histories.filter(({ aborted }) => aborted)).toEqual([]);
    expect(load.overlaps).toBe(0);
    expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
    expect(Math.min(acknowledged.size, tokens.length)).toBeGreaterThan(SECONDS);
  },
);
