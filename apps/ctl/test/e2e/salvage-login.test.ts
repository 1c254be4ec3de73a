// The only member of a cluster with authentication loses the record of root.
import { readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { Level } from 'level';
import { expect, it, onTestFinished } from 'vitest';
import { capture } from '../capture.js';

const ROOT_RECORD = Buffer.from('\x10\x05root');
/** The log is too short to rebuild the state. */
const SHORT_LOG = ['--snapshot-count=10', '--snapshot-catchup-entries=5'];
const KEYS = 30;

async function loseRoot({ dataDir }: TestMember): Promise<void> {
  const states = join(dataDir, 'member', 'state');
  const name = (await readdir(states)).find((entry) => /^state-\w+$/.test(entry)) as string;
  const database = new Level<Buffer>(join(states, name), { keyEncoding: 'buffer' });
  await database.del(ROOT_RECORD);
  await database.close();
  await rm(join(states, `${name}.index`), { recursive: true, force: true });
}

it('a salvage admits nobody until the password of root is reset', { timeout: 180_000 }, async () => {
  const cluster = await TestCluster.start({ voters: 1, flags: [...SHORT_LOG, '--bcrypt-cost=4'] });
  onTestFinished(() => cluster.stop());
  const member = cluster.member('n1');
  const ctl = (...words: string[]) => capture([`--endpoints=${member.clientUrl}`, '--command-timeout=30s', ...words]);
  await ctl('user', 'add', 'root:old');
  await ctl('auth', 'enable');
  for (let key = 0; key < KEYS; key++) await ctl('--user=root:old', 'put', `key/${key}`, 'kept');
  await member.process.stop();
  await loseRoot(member);
  member.process.start();
  expect(await member.process.exited()).toMatchObject({ code: 1 });

  const salvage = await capture(['recover', member.dataDir, '--yes', '--salvage']);
  expect(salvage).toMatchObject({ code: 0, stdout: expect.stringContaining("lost: root's password") });
  member.process.start();
  await member.process.answers(`${member.clientUrl}/readyz`);
  expect((await ctl('get', 'key/0')).stderr).toContain('user name is empty');
  for (const password of ['', 'old'])
    expect((await ctl('--user=root', `--password=${password}`, 'get', 'key/0')).stderr).toContain(
      'authentication failed',
    );

  const file = join(cluster.directory, 'root.password');
  await writeFile(file, 'new');
  await member.process.stop();
  member.process.start([`--initial-root-password-file=${file}`, '--reset-root-password']);
  await waitUntil('root logs in', async () => (await ctl('--user=root:new', 'get', 'key/0')).code === 0);
  expect((await ctl('--user=root:new', 'get', '--prefix', 'key/')).stdout.match(/kept/g)).toHaveLength(KEYS);
});
