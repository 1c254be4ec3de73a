/** The program of `churn.long.test.ts`. It prints its heap and the metrics' series after N and after 10 N rounds. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '@understudy/client';
import { defineState, startReplica } from '@understudy/cluster';
import { join } from '@understudy/embedded';
import { startServer } from '@understudy/server';
import { freePorts, TestCluster, waitUntil } from '@understudy/testbed';

interface Subject {
  round(name: string): Promise<unknown>;
  stop?(): Promise<void>;
  readonly metricsAt?: string | undefined;
}

/** Longer than the timeouts that finished work may leave running. */
const SETTLE_MS = 12_000;
const root = mkdtempSync(`${tmpdir()}/churn-`);
process.on('exit', () => rmSync(root, { recursive: true, force: true }));

async function server(name: string, peers: readonly string[] = []) {
  const anyPort = ['http://127.0.0.1:0'];
  const started = await startServer({
    ...{ name, dataDir: `${root}/${name}`, listenClientUrls: anyPort, listenPeerUrls: anyPort },
    ...{ join: peers, logLevel: 'error' },
  });
  await started.joined;
  return started;
}

const SUBJECTS: Record<string, () => Promise<Subject>> = {
  async client() {
    // Another process, since a server keeps the end of its log in memory.
    const store = await TestCluster.start({ voters: 1 });
    const { endpoints } = store;
    const connect = () => (['websocket', 'grpc'] as const).map((transport) => new Client({ endpoints }, { transport }));
    const lasting = connect();
    const use = async (client: Client, name: string): Promise<void> => {
      const keys = client.namespace(name);
      const { id } = await keys.lease.grant(60);
      const started = [keys.lease.keepAlive(id), keys.watch(name), await keys.view(name), await client.lock(name)];
      for (const one of [...started, await client.election.campaign(`${name}!`, '')]) await one[Symbol.asyncDispose]();
      await client.update(name, () => '');
      await keys.lease.revoke(id);
      await client.compact((await client.delete(name)).header.revision);
    };
    const round = async (name: string): Promise<void> => {
      const brief = connect();
      for (const client of [...lasting, ...brief]) await use(client, name);
      for (const client of brief) await client.close();
    };
    return { round, metricsAt: endpoints[0], stop: () => store.stop() };
  },

  async embedded() {
    const cluster = await join({ peers: 'alone' });
    await cluster.whenReady();
    const round = async (name: string): Promise<void> => {
      const job = cluster.cron(name, '0 3 1 1 *', () => {}, { retryOnLeave: true });
      const leader = cluster.lead(name, () => {});
      await cluster.lock(name, async () => (await cluster.value(name, 0)).set(1));
      cluster.closeValue(name);
      cluster.onGeneration(() => {})();
      await Promise.all([job.stop(), leader.stop()]);
    };
    return { round };
  },

  async cluster() {
    const state = defineState({ initial: { count: 0 }, commands: { add: (draft) => ++draft.count } });
    const peers = [`http://127.0.0.1:${await freePorts(1)}`];
    const start = (name: string, url: string) =>
      startReplica({ state, url, peers, directory: `${root}/${name}`, secret: 'the secret of this test' });
    const first = await start('first', peers[0]!);
    await first.ready();
    const round = async (name: string): Promise<void> => {
      const url = `http://127.0.0.1:${await freePorts(1)}`;
      await first.members.addLearner(url);
      const other = await start(name, url);
      await other.ready();
      await other.propose('add');
      for await (const _ of first.watch(({ count }) => count)) break;
      const done = new AbortController();
      await first.whileLeader(() => done.abort(), { signal: done.signal }).catch(() => {});
      await other.stop();
      await first.members.remove(url);
    };
    return { round };
  },

  async server() {
    const first = await server('first');
    const client = new Client({ endpoints: first.clientUrls }, { timeoutMs: 30_000 });
    // Otherwise the leader would set the size in some round, and that action has series of its own.
    await client.ladder.setPolicy({ activeSize: '1' });
    const round = async (name: string): Promise<void> => {
      const other = await server(name, first.peerUrls);
      const becomes = async (mode: string): Promise<void> => {
        await waitUntil(`it is a ${mode}`, () => other.mode === mode);
        await waitUntil('it has metrics', async () => (await seriesAt(other.clientUrls[0])).length > 1);
      };
      await becomes('standby');
      const { member } = await client.cluster.memberAdd({ peerUrls: [...other.peerUrls], isLearner: true });
      await becomes('peer');
      await waitUntil('it has the data', async () =>
        (await client.cluster.memberList()).members.every((one) => one.name),
      );
      await client.cluster.memberRemove(member!.id);
      await becomes('standby');
      await other.stop();
    };
    return { round, metricsAt: first.clientUrls[0] };
  },
};

/** Leaves out the series that come and go with a kind of event. */
async function seriesAt(url: string | undefined): Promise<string[]> {
  if (url === undefined) return [];
  // `fetch` would keep a pool for each address.
  const [response] = await once(get(`${url}/metrics`, { agent: false }), 'response');
  const lines = (await text(response)).split('\n');
  return lines.filter((line) => !/^(#|nodejs_|grpc_server_handled)|success="false"/.test(line));
}

const [name = '', rounds] = process.argv.slice(2);
const subject = await SUBJECTS[name]!();
const measures = [];
let done = 0;
for (const goal of [Number(rounds), 10 * Number(rounds)]) {
  while (done < goal) await subject.round(`round-${done++}`);
  await sleep(SETTLE_MS);
  const series = (await seriesAt(subject.metricsAt)).length;
  gc?.();
  await sleep(0);
  gc?.();
  measures.push({ heapBytes: process.memoryUsage().heapUsed, series });
}
await subject.stop?.();
process.stdout.write(JSON.stringify(measures), () => process.exit(0));
