/** Measures what watchers cost the voters: with none, with all on the voters, and with all on two readers. */
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from '@understudy/client';
import { AddedRole, LadderService } from '@understudy/protocol';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { print } from './print.js';
import { processUsage } from './process-usage.js';
import { QUIET } from './server-flags.js';

const KEY = 'watched';
const VALUE = new Uint8Array(256);
const PUTS_PER_SECOND = 10;
/** The warm-up, as a share of the measured time. */
const WARM_UP = 0.25;

interface ReadersOptions {
  /** Each has a connection of its own, and all watch one key. */
  readonly watchers: number;
  readonly seconds: number;
}

export async function benchReaders({ watchers, seconds }: ReadersOptions): Promise<void> {
  const cluster = await TestCluster.start({ voters: 3, flags: QUIET });
  const writer = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 30_000 });
  try {
    const voters = [...cluster.members];
    const readers = [await addReader(cluster, 'r1'), await addReader(cluster, 'r2')];
    const measure = (where: string, hosts: readonly TestMember[], count: number): Promise<void> =>
      withWatchers(hosts, count, async (delivered) => {
        await delivered(await write(writer, seconds * WARM_UP));
        const [ofVoters, ofReaders] = [cpuMeter(voters), cpuMeter(readers)];
        await delivered(await write(writer, seconds));
        print(`  ${where}: voters ${ofVoters()} %, readers ${ofReaders()} %`);
      });
    print(
      `CPU of three voters and of two readers, in % of a core, at ${PUTS_PER_SECOND} puts a second for ${seconds} s`,
    );
    await measure('no watchers', voters, 0);
    await measure(`${watchers} watchers on the voters`, voters, watchers);
    await measure(`${watchers} watchers on the readers`, readers, watchers);
  } finally {
    await writer.close();
    await cluster.stop();
  }
}

export async function addReader(cluster: TestCluster, name: string): Promise<TestMember> {
  const client = new Client({ endpoints: [(await cluster.leader()).clientUrl] }, { timeoutMs: 30_000 });
  const reader = await cluster.prepareMember(name);
  const request = { peerUrls: [reader.peerUrl], role: AddedRole.READER, promote: '', zone: '' };
  await client.call(LadderService.methods.memberAdd, request).finally(() => client.close());
  reader.process.start();
  await waitUntil(`${name} serves reads`, async () => (await fetch(`${reader.clientUrl}/readyz/reader`)).ok);
  return reader;
}

/** `delivered` waits until every watcher has the event of a revision. */
async function withWatchers(
  hosts: readonly TestMember[],
  count: number,
  work: (delivered: (revision: number) => Promise<unknown>) => Promise<void>,
): Promise<void> {
  const clients: Client[] = [];
  const reached = new Array<number>(count).fill(0);
  try {
    for (let index = 0; index < count; index++) {
      const endpoint = (hosts[index % hosts.length] as TestMember).clientUrl;
      const client = new Client({ endpoints: [endpoint] }, { followLeader: false, excludeLearners: false });
      clients.push(client);
      const watcher = client.watch(KEY);
      await watcher.started;
      const read = async (): Promise<void> => {
        for await (const { kv } of watcher) reached[index] = kv.modRevision;
      };
      read().catch((error: Error) => print(`a watcher failed: ${error.message}`));
    }
    await work((revision) => waitUntil('all events are delivered', () => reached.every((at) => at >= revision)));
  } finally {
    await Promise.all(clients.map((client) => client.close()));
  }
}

/** Resolves with the last revision. */
async function write(writer: Client, seconds: number): Promise<number> {
  const beganMs = performance.now();
  let revision = 0;
  for (let put = 1; put <= seconds * PUTS_PER_SECOND; put++) {
    await delay(Math.max(0, beganMs + (put * 1000) / PUTS_PER_SECOND - performance.now()));
    revision = (await writer.put(KEY, VALUE)).header.revision;
  }
  return revision;
}

/** The returned function gives the members' combined CPU use since this call, in percent of a core. */
function cpuMeter(members: readonly TestMember[]): () => string {
  const usedMs = (): number => members.reduce((sum, { process }) => sum + processUsage(process.pid).cpuMs, 0);
  const [beforeMs, beganMs] = [usedMs(), performance.now()];
  return () => ((100 * (usedMs() - beforeMs)) / (performance.now() - beganMs)).toFixed(1);
}
