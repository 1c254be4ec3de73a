import { readdir } from 'node:fs/promises';
import { Client } from '@understudy/client';
import { TestCluster, waitUntil } from '@understudy/testbed';
import { afterEach, expect, it } from 'vitest';
import { GrpcPuts } from './grpc-puts.js';
import { LadderView } from './ladder-view.js';
import { expectNothingLost, WriteLoad } from './write-load.js';

const WRITERS = 6;
const PUTS = 1100;
/** After a crash, the copy would begin at a third of the default `failoverAfter`, which is 5 s. */
const RESTART_AFTER_MS = 6000;

let cluster: TestCluster;
afterEach(() => cluster.stop());

it('a restart of every member in turn fails no put over plain gRPC', { timeout: 180_000 }, async () => {
  cluster = await TestCluster.start();
  const failures: string[] = [];
  let [puts, restarted] = [0, false];
  const write = async (writer: number): Promise<void> => {
    const urls = cluster.endpoints.map((_, i, all) => all[(i + writer) % all.length] as string);
    const client = new GrpcPuts(urls, 30);
    for (let i = 0; !restarted || puts < PUTS; i++) {
      puts += 1;
      const answer = await client
        .put(`${writer}/${i}`, 'v')
        .catch((error: Error) => ({ status: '', text: error.message }));
      if (answer.status !== '0') failures.push(`${answer.status} ${answer.text}`);
    }
    client.close();
  };
  const writers = Array.from({ length: WRITERS }, (_, writer) => write(writer));
  for (const { process, clientUrl } of cluster.members) {
    await process.end('SIGTERM');
    process.start();
    await process.answers(`${clientUrl}/health`);
  }
  restarted = true;
  await Promise.all(writers);
  expect(failures).toEqual([]);
});

it('a slow restart of three voters and a standby in turn causes no copy', { timeout: 180_000 }, async () => {
  cluster = await TestCluster.start();
  const ladder = new LadderView(cluster);
  const standby = await cluster.prepareMachine('s1');
  standby.process.start();
  await ladder.standingBy(['s1']);
  await using client = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 20_000 });
  const load = new WriteLoad(client, WRITERS);
  const leader = await cluster.leader();
  const voters = [leader, ...cluster.members.filter((member) => member !== leader && member !== standby)];
  for (const machine of [...voters, standby]) {
    const own = async () => (await ladder.members()).find(({ name }) => name === machine.name);
    await machine.process.end('SIGTERM');
    if (machine !== standby)
      await waitUntil('its outage is long enough', async () => Number((await own())?.silent_ms) >= RESTART_AFTER_MS);
    machine.process.start();
    await waitUntil('every voter answers', async () => (await ladder.members()).every(({ answers }) => answers));
    expect(await ladder.names('learner')).toEqual([]);
    await ladder.standingBy(['s1']);
    await load.more(100);
  }
  await load.stop();
  await expectNothingLost(client, load);
  expect(await ladder.names('voter')).toEqual(['n1', 'n2', 'n3']);
  expect(await readdir(standby.dataDir)).not.toContainEqual(expect.stringMatching(/^removed-/));
});
