// One voter stops, and the others acknowledge and back up a write. Then only copies of their directories are left.
import { cpSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { capture } from '../capture.js';

const folder = mkdtempSync(join(tmpdir(), 'behind-'));
const [backups, saved] = [join(folder, 'backups'), join(folder, 'saved')];
const URL_FLAG = `--backup-url=file://${backups}`;

let cluster: TestCluster;
let behind: TestMember;
let current: TestMember;

const ask = async ({ clientUrl }: TestMember, ...words: string[]) =>
  (await capture([`--endpoints=${clientUrl}`, '--command-timeout=30s', ...words])).stdout;
const recover = ({ dataDir }: TestMember, ...flags: string[]) => capture(['recover', dataDir, ...flags]);
const idsOf = async (member: TestMember) => (await recover(member, '--dry-run', '-w=json')).stdout;
const folders = (): [string, string][] => [
  [backups, join(saved, 'backups')],
  ...[behind, current].map(({ name, dataDir }): [string, string] => [dataDir, join(saved, name)]),
];

async function backUp(member: TestMember, key: string): Promise<void> {
  await waitUntil('a write', async () => (await ask(member, 'put', key, 'value')) === 'OK\n');
  await waitUntil('a backup', async () => (await ask(member, 'backup', 'now')).includes('has uploaded'));
}

beforeAll(async () => {
  cluster = await TestCluster.start({ flags: [URL_FLAG, '--backup-interval=1h'] });
  [behind, current] = [cluster.member('n1'), cluster.member('n2')];
  await backUp(behind, 'early');
  await ask(behind, 'get', 'early');
  await behind.process.end('SIGKILL');
  await backUp(current, 'late');
  // A member stores that an entry is committed with a later one, which no backup has yet.
  for (const _ of [1, 2]) await ask(current, 'lease', 'grant', '600');
  await ask(current, 'get', 'late');
  await Promise.all(cluster.members.map(({ process }) => process.running && process.end('SIGKILL')));
  for (const [live, copy] of folders()) cpSync(live, copy, { recursive: true });
}, 240_000);

afterEach(async () => {
  await Promise.all(cluster.members.map(({ process }) => process.running && process.end('SIGKILL')));
  for (const [live, copy] of folders()) {
    rmSync(live, { recursive: true, force: true });
    cpSync(copy, live, { recursive: true });
  }
});

afterAll(async () => {
  await cluster?.stop();
  rmSync(folder, { recursive: true });
});

async function keysAfterStart(member: TestMember, ...flags: string[]): Promise<string[]> {
  member.process.start(flags);
  await member.process.answers(`${member.clientUrl}/health`);
  return (await ask(member, 'get', '', '--prefix', '--keys-only')).split('\n').filter(Boolean);
}

/** Runs the command in the line of `output` that begins with these words. */
async function follow(output: string, start: string): Promise<void> {
  const [, command = ''] = new RegExp(`^${start}.* run: ctl (.*)`, 'm').exec(output) ?? [];
  const { code, stderr } = await capture(command.replaceAll('"', '').split(' '));
  expect(code, stderr).toBe(0);
}

it('a survivor behind the backups is refused, and the printed restore keeps the write', async () => {
  const ids = await idsOf(behind);
  const { code, stdout, stderr } = await recover(behind, URL_FLAG, '--yes');
  expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining('nothing was changed') });
  expect(stdout).toContain('backups: NEWER');
  expect(await idsOf(behind)).toBe(ids);
  rmSync(behind.dataDir, { recursive: true });
  await follow(stdout, 'to restore');
  expect(await keysAfterStart(behind)).toEqual(['early', 'late']);
});

it('the command that a dry run prints accepts the loss', async () => {
  const { code, stdout } = await recover(behind, URL_FLAG, '--yes', '--dry-run');
  expect(code).toBe(0);
  await follow(stdout, 'to recover');
  expect(await keysAfterStart(behind)).toEqual(['early']);
});

it('a survivor that has everything needs no flag', async () => {
  const { code, stdout } = await recover(current, URL_FLAG, '--yes');
  expect({ code, stdout }).toEqual({ code: 0, stdout: expect.stringContaining('backups: not newer') });
});

it('backups that are not named or cannot be read are not taken for older ones', async () => {
  expect(await recover(current, '--yes')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining(`add --backup-url file://${backups}`),
  });
  renameSync(backups, join(folder, 'unmounted'));
  const { code, stdout } = await recover(current, URL_FLAG, '--yes');
  expect({ code, stdout }).toEqual({ code: 1, stdout: expect.stringContaining('backups: not checked') });
  await follow(stdout, 'to recover');
});

it('--force-new-cluster refuses the same survivor, and takes the other', async () => {
  const ids = await idsOf(behind);
  behind.process.start(['--force-new-cluster']);
  expect((await behind.process.exited()).code).not.toBe(0);
  expect(behind.process.output).toMatch(/NEWER.*ctl recover .* --discard-backed-up-writes/);
  expect(await idsOf(behind)).toBe(ids);
  expect(await keysAfterStart(current, '--force-new-cluster')).toEqual(['early', 'late']);
});

it('voters that each restore the backups agree on a raised revision, and a late one is told how to join them', async () => {
  const late = cluster.member('n3');
  const initialCluster = cluster.members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();
  const restore = ({ name, dataDir, peerUrl }: TestMember, ...flags: string[]) => {
    rmSync(dataDir, { recursive: true });
    const place = [`--name=${name}`, `--data-dir=${dataDir}`, `--initial-advertise-peer-urls=${peerUrl}`];
    return capture(['backup', 'restore', URL_FLAG, ...place, `--initial-cluster=${initialCluster}`, ...flags]);
  };
  const revisionAt = async (member: TestMember): Promise<number> =>
    JSON.parse(await ask(member, 'get', 'restored', '-w=json')).kvs[0].mod_revision;
  for (const member of [behind, current]) {
    expect(await restore(member)).toMatchObject({ stdout: expect.stringContaining('by the first leader'), stderr: '' });
  }
  for (const { process } of [behind, current]) process.start();
  await backUp(current, 'restored');
  const revision = await revisionAt(current);
  expect(revision).toBeGreaterThan(1e12);

  expect((await restore(late)).stderr).toContain('command with --timeline 1\n');
  expect(await restore(late, '--timeline=1')).toMatchObject({ code: 0 });
  expect(await keysAfterStart(late)).toEqual(['early', 'late', 'restored']);
  expect(await revisionAt(late)).toBe(revision);
  expect(await ask(late, 'compaction', String(revision), '--physical')).toContain(`revision ${revision}`);
  expect(await capture(['backup', 'verify', URL_FLAG])).toMatchObject({ code: 0 });
}, 180_000);
