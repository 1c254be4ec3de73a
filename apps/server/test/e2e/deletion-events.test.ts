import { Client } from '@understudy/client';
import { TestCluster } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { Observation } from './observation.js';

it('each deletion is recorded once, though the leader is killed before it has recorded the last', async () => {
  const cluster = await TestCluster.start();
  const client = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 30_000 });
  const observation = new Observation({ endpoints: cluster.endpoints });
  onTestFinished(() => Promise.all([client.close(), observation.close()]).then(() => cluster.stop()));
  await observation.until('the version is raised', ({ state }) => state.clusterVersion >= 6);
  await Promise.all(Array.from({ length: 20 }, (_, n) => client.put(`${n % 2}/${n}`, '')));
  const leader = await cluster.leader();
  await client.delete({ prefix: '0/' });
  // The leader pauses after it has recorded the first.
  const { revision } = (await client.delete({ prefix: '1/' })).header;
  await leader.process.end('SIGKILL');

  const { events } = await observation.until('the last is recorded', ({ events }) =>
    events.some(({ deletion }) => deletion?.revision === revision),
  );
  expect(events.filter(({ kind }) => kind === 'deletion').map(({ text }) => text)).toEqual([
    `deleted 10 keys under 0/ at revision ${revision - 1}`,
    `deleted 10 keys under 1/ at revision ${revision}`,
  ]);
});
