// Restores of a cluster of several machines: those that it must not be started from, and one with users.
import { createReadStream } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Client } from '@understudy/client';
import { restoreSnapshot } from '@understudy/data-dir';
import { revisionFloor } from '@understudy/mvcc';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startLoneServer } from '../lone-server.js';

const ROOT = { user: 'root', password: 'secret' };

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.prepare({ voters: 3, flags: ['--election-timeout=500'] });
  const source = await startLoneServer();
  const client = new Client({ endpoints: [source.clientUrl] });
  for (const file of ['earlier', 'later']) {
    await client.put(file, '');
    await writeFile(join(cluster.directory, file), client.maintenance.snapshot({ endpoint: source.clientUrl }));
  }
  await client.auth.userAdd(ROOT.user, { password: ROOT.password });
  await client.auth.userGrantRole(ROOT.user, 'root');
  await client.auth.enable();
  await client.close();
  await using root = new Client({ endpoints: client.endpoints, auth: ROOT });
  await writeFile(join(cluster.directory, 'users.db'), root.maintenance.snapshot());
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
  // The two would be a quorum, and have ten election timeouts to find that out.
  await using client = new Client({ endpoints: two.map(({ clientUrl }) => clientUrl) }, { timeoutMs: 5_000 });
  await expect(client.put('key', '')).rejects.toMatchObject({ name: 'ClientError' });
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

it('members that were restored with users on form a cluster', { timeout: 60_000 }, async () => {
  const restored = await TestCluster.prepare({ voters: 3 });
  try {
    for (const member of restored.members) await restore('users.db', member, restored.members);
    for (const { process } of restored.members) process.start();
    await Promise.all(restored.members.map(({ process, clientUrl }) => process.answers(`${clientUrl}/health`)));
    await using client = new Client({ endpoints: restored.endpoints, auth: ROOT });
    expect((await client.auth.status()).enabled).toBe(true);
  } finally {
    await restored.stop();
  }
});

it('members that restore one file at different times agree on a revision above all earlier ones', {
  timeout: 90_000,
}, async () => {
  const restored = await TestCluster.prepare({ voters: 3, flags: ['--election-timeout=500'] });
  const [first, second, late] = restored.members as [TestMember, TestMember, TestMember];
  const at = ({ clientUrl }: TestMember) => new Client({ endpoints: [clientUrl] }, { timeoutMs: 20_000 });
  let highest = revisionFloor(Date.now());
  try {
    for (const round of ['once', 'again']) {
      for (const { dataDir } of restored.members) await rm(dataDir, { recursive: true, force: true });
      for (const member of [first, second]) await restore('later', member, restored.members);
      first.process.start();
      await first.process.answers(`${first.clientUrl}/livez`);
      await waitUntil('it says why it is not ready', async () => {
        const answer = await fetch(`${first.clientUrl}/readyz?verbose`);
        return /REVISION NOT RAISED/.test(await answer.text());
      });
      await first.process.end('SIGKILL');
      first.process.start();
      await using client = at(first);
      const early = client.get('later', { consistency: 'serializable' });
      second.process.start();
      expect((await early).header.revision).toBeGreaterThan(highest);
      const { revision } = (await client.put(round, '')).header;
      expect(revision).toBeGreaterThan(highest + 1);
      highest = revision;
      await expect(client.get('later', { revision: 3 })).rejects.toThrow(/compacted/);

      await restore('later', late, restored.members);
      late.process.start();
      await using other = at(late);
      expect(await other.get(round)).toMatchObject({ kv: { modRevision: revision } });
      await Promise.all(restored.members.map(({ process }) => process.stop()));
    }
  } finally {
    await restored.stop();
  }
});
