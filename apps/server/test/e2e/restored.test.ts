// Restores that a cluster of several machines must not be started from.
import { createReadStream } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Client } from '@understudy/client';
import { restoreSnapshot } from '@understudy/data-dir';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startLoneServer } from '../lone-server.js';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.prepare({ voters: 3, flags: ['--election-timeout=500'] });
  const source = await startLoneServer();
  const client = new Client({ endpoints: [source.clientUrl] });
  for (const file of ['earlier', 'later']) {
    await client.put(file, '');
    await writeFile(join(cluster.directory, file), client.maintenance.snapshot({ endpoint: source.clientUrl }));
  }
  await client.close();
  await source.end();
}, 60_000);
afterAll(() => cluster.stop());

function restore(file: string, { name, dataDir, peerUrl }: TestMember, members: readonly TestMember[]) {
  return restoreSnapshot(createReadStream(join(cluster.directory, file)), {
    ...{ name, dataDir, initialAdvertisePeerUrls: peerUrl, initialClusterToken: undefined, checkHash: true },
    initialCluster: members.map((member) => `${member.name}=${member.peerUrl}`).join(),
  });
}

it('members that were restored from different files do not form a cluster, and say why', {
  timeout: 60_000,
}, async () => {
  const two = cluster.members.slice(0, 2) as [TestMember, TestMember];
  await restore('earlier', two[0], cluster.members);
  await restore('later', two[1], cluster.members);
  for (const { process } of two) process.start();
  await waitUntil('one says why', async () => two.some(({ process }) => /same snapshot file/.test(process.output)));
  await Promise.all(two.map(({ process }) => process.stop()));
});

it('a cluster of one that was restored for another address is refused with flags for three', {
  timeout: 60_000,
}, async () => {
  const machine = cluster.member('n3');
  const byDefault = { ...machine, name: 'default', peerUrl: 'http://localhost:2380' };
  await restore('later', byDefault, [byDefault]);
  machine.process.start();
  expect(await machine.process.exited()).toMatchObject({ code: 1 });
  expect(machine.process.output).toContain('was restored as a cluster of one');
});
