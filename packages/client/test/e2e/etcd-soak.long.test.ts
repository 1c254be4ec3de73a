// Updates, locks and views at three voters and a learner of etcd, while leaders are killed and frozen.
import { setTimeout as sleep } from 'node:timers/promises';
import { expectEventually, lacks, sized, TestCluster } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { Client, type ClientError, type KeyValue, type Lock } from '../../src/index.js';
import { addLearner } from './ways.js';

const SECONDS = sized({ smallest: 60, full: 600 });
const CALM_MS = 8000;
const FAULT_MS = 6000;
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

  async repeat(work: () => Promise<void>): Promise<void> {
    for (; !this.isOver; await sleep(PACE_MS)) await work().catch(() => this.failures++);
  }
}

const contentOf = (kvs: readonly KeyValue[]): string => JSON.stringify(kvs);

it.skipIf(lacks('etcd'))(
  'no update is lost or doubled, no lock is shared, and views equal the store',
  { timeout: (SECONDS + 240) * 1000 },
  async () => {
    const cluster = await TestCluster.start({ kind: 'etcd' });
    onTestFinished(() => cluster.stop());
    await using operator = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 60_000 });
    await addLearner(cluster, operator);
    const clients = [1, 2, 3].map(() => new Client({ endpoints: cluster.endpoints }));
    onTestFinished(async () => void (await Promise.all(clients.map((client) => client.close()))));
    const views = await Promise.all(clients.map((client) => client.view({ prefix: '' })));
    const load = new Workload();
    const workers = clients.flatMap((client) => [
      load.repeat(() => load.update(client)),
      load.repeat(() => load.lock(client)),
    ]);

    let faults = 0;
    for (const endMs = performance.now() + SECONDS * 1000; performance.now() < endMs; faults += 1) {
      await sleep(CALM_MS);
      const { header } = await operator.get('now');
      for (const view of views) {
        await expectEventually('the view has caught up', () => view.revision >= header.revision);
        const { kvs, revision } = view;
        expect(contentOf(kvs)).toBe(contentOf((await operator.getAll('', { revision })).kvs));
      }
      const { process } = await cluster.leader();
      process.signal(faults % 2 === 0 ? 'SIGKILL' : 'SIGSTOP');
      await sleep(FAULT_MS);
      await operator.compact((await operator.get('now')).header.revision);
      if (process.running) process.signal('SIGCONT');
      else process.start();
    }
    load.isOver = true;
    await Promise.all(workers);

    const { acknowledged, unknown, tokens, failures } = load;
    console.log(
      `${faults} faults: ${acknowledged.size} updates, ${unknown.size} unknown, ${tokens.length} locks, ${failures} failed calls`,
    );
    const stored = (await operator.getAll('lists/')).kvs.flatMap((kv) => kv.json<number[]>());
    expect(new Set(stored).size).toBe(stored.length);
    expect(stored.filter((id) => !unknown.has(id)).sort()).toEqual([...acknowledged].sort());
    expect(load.overlaps).toBe(0);
    expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
    expect(Math.min(acknowledged.size, tokens.length)).toBeGreaterThan(SECONDS);
  },
);
