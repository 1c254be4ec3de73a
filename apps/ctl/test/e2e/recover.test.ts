// A quorum is lost for ever: one survivor of three is brought back, by the tool and by the flag.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expectEventually, TestCluster, type TestMember } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { capture } from '../capture.js';

const READY_MS = 60_000;
const CTL_BIN = join(import.meta.dirname, '../../../../dist/understudyctl.js');

let cluster: TestCluster;
beforeAll(async () => {
  // A pause of a slow machine makes no election, which would leave the outcome of a write unknown.
  cluster = await TestCluster.start({ voters: 3, flags: ['--election-timeout=5000'] });
  for (let i = 1; i <= 20; i++) {
    const put = await capture([
      '--endpoints',
      cluster.endpoints.join(','),
      '--command-timeout=20s',
      'put',
      `key/${i}`,
      `value ${i}`,
    ]);
    expect(put).toMatchObject({ code: 0 });
  }
  // Each of them is to survive alone, with everything.
  for (const member of cluster.members) {
    await expectEventually(`${member.name} has every write`, async () => {
      const { stdout } = await ask(member, 'get', 'key/20', '--consistency=s', '--print-value-only');
      return stdout === 'value 20\n';
    });
  }
  await Promise.all(cluster.members.map(({ process }) => process.end('SIGKILL')));
}, 240_000);
afterAll(() => cluster?.stop());

const ask = (from: TestMember, ...args: string[]) =>
  capture(['--endpoints', from.clientUrl, '--command-timeout=20s', ...args]);

async function start(member: TestMember, ...flags: string[]): Promise<void> {
  member.process.start(flags);
  await member.process.answers(`${member.clientUrl}/health`, READY_MS);
}

async function memberCount(member: TestMember): Promise<number> {
  const { stdout } = await ask(member, 'member', 'list', '-w=json');
  return (JSON.parse(stdout) as { members: object[] }).members.length;
}

it('lists what is kept and lost, and changes nothing without a confirmation', async () => {
  const { dataDir } = cluster.member('n1');
  const dry = await capture(['recover', dataDir, '--dry-run']);
  expect(dry).toMatchObject({ code: 0, stderr: '' });
  expect(dry.stdout).toMatch(
    /^member \w{16} of cluster \w{16}\nkept: everything up to index \d+ of term \d+, revision 21\n/,
  );
  const unreadable = await capture(['recover', dataDir, '--dry-run', `--backup-url=file://${dataDir}/absent`]);
  expect(unreadable).toMatchObject({ code: 0, stdout: expect.stringMatching(/backups: not checked.* does not exist/) });
  expect(dry.stdout).toMatch(/\nremoved: \w{16}, \w{16}\n/);
  const { lastTerm, lastIndex } = JSON.parse((await capture(['recover', dataDir, '--dry-run', '-w=json'])).stdout);
  expect(dry.stdout).toContain(`last term ${lastTerm}, last index ${lastIndex};`);
  const refused = await capture(['recover', dataDir], { stdin: 'no\n' });
  expect(refused).toMatchObject({ code: 1, stderr: 'Error: nothing was changed\n' });
  expect((await capture(['recover', dataDir, '--dry-run'])).stdout).toBe(dry.stdout);
  expect(await capture(['recover', `${dataDir}-absent`, '--yes'])).toMatchObject({ code: 6 });
}, 180_000);

it('ends cleanly although its input stays open, as that of a terminal does', async () => {
  const ctl = spawn(process.execPath, [CTL_BIN, 'recover', cluster.member('n1').dataDir]);
  ctl.stdin.write('no\n');
  const [stderr] = await Promise.all([ctl.stderr.toArray(), ctl.stdout.toArray(), once(ctl, 'exit')]);
  expect(stderr.join('')).toBe('Error: nothing was changed\n');
}, 180_000);

it('brings one survivor back with its data, alone, in a cluster that the others are not of', async () => {
  const [survivor, old] = [cluster.member('n1'), cluster.member('n2')];
  const { stdout } = await capture(['recover', survivor.dataDir], { stdin: 'recover\n' });
  const clusterId = /is cluster (\w{16}) now/.exec(stdout)?.[1] as string;
  await start(survivor);
  const { stdout: text } = await ask(survivor, 'get', 'key/', '--prefix', '--print-value-only');
  expect(text.trim().split('\n').sort()).toEqual(Array.from({ length: 20 }, (_, i) => `value ${i + 1}`).sort());
  expect(await ask(survivor, 'put', 'after', 'it')).toMatchObject({ code: 0 });
  expect(await memberCount(survivor)).toBe(1);
  old.process.start();
  expect(await old.process.exited()).toMatchObject({ code: 1 });
  expect(old.process.output).toContain(`which was replaced: cluster ${clusterId}`);
  await survivor.process.end('SIGKILL');
  await start(survivor);
  expect((await ask(survivor, 'get', 'after', '--print-value-only')).stdout).toBe('it\n');
  await survivor.process.end('SIGKILL');
}, 180_000);

it('does the same by --force-new-cluster, once', async () => {
  const survivor = cluster.member('n3');
  for (const round of [1, 2]) {
    await start(survivor, '--force-new-cluster');
    const { stdout } = await ask(survivor, 'get', 'key/7', '--print-value-only');
    expect({ round, stdout }).toEqual({ round, stdout: 'value 7\n' });
    expect(await memberCount(survivor)).toBe(1);
    await survivor.process.end('SIGKILL');
  }
}, 180_000);

it('refuses a member that ran while it waited for the confirmation', async () => {
  const survivor = cluster.member('n3');
  async function* stdin(): AsyncGenerator<string> {
    await start(survivor);
    await ask(survivor, 'put', 'meanwhile', 'written');
    await survivor.process.end('SIGKILL');
    yield 'recover\n';
  }
  expect(await capture(['recover', survivor.dataDir], { stdin: stdin() })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('has run since it was inspected; nothing was changed'),
  });
}, 180_000);

it('raises the revision for the survivor and for members that join it, and ends earlier watches', async () => {
  const survivor = cluster.member('n2');
  const recover = (bump: number) => capture(['recover', survivor.dataDir, '--yes', `--bump-revision=${bump}`]);
  expect(await recover(2 ** 52)).toMatchObject({ code: 1, stderr: expect.stringContaining('cannot be raised') });
  const raised = Number(/revision: raised to (\d+)/.exec((await recover(1000)).stdout)?.[1]);
  expect(raised).toBeGreaterThan(1e12);
  await start(survivor);
  expect((await ask(survivor, 'watch', 'key/', '--prefix', '--rev=30')).stderr).toContain('compacted');
  await ask(survivor, 'put', 'token', 'new');
  const reader = await cluster.prepareMember('n4');
  await ask(survivor, 'member', 'add', 'n4', '--learner', `--peer-urls=${reader.peerUrl}`);
  reader.process.start([`--initial-cluster=n2=${survivor.peerUrl},n4=${reader.peerUrl}`]);
  for (const member of [survivor, reader]) {
    const token = async () => (await ask(member, 'get', 'token', '--consistency=s', '-w=json')).stdout;
    await expect.poll(token).toContain(`"mod_revision":${raised + 1}`);
  }
}, 180_000);
