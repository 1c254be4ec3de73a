// The life of a cluster with backups in a directory, in order: it makes them, loses the member that does, is restored.
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Client } from '@understudy/client';
import { TestCluster } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { capture } from '../capture.js';
import { connect, keysAt, statusWhen, withRestored } from './backups.js';

const folder = mkdtempSync(join(tmpdir(), 'backup-'));
const url = `file://${folder}/backups`;
const place = [`--backup-url=${url}`, `--backup-key-file=${folder}/key`];
const flags = [...place, '--backup-interval=200ms'];
const ROOT = { user: 'root', password: 'secret' };

let cluster: TestCluster;
let client: Client;
/** The state before the keys were deleted. */
let before = { revision: 0, keys: [''], lease: 0n };

const ctl = (...words: string[]) => capture([`--endpoints=${cluster.endpoints}`, ...words]);

beforeAll(async () => {
  writeFileSync(join(folder, 'key'), randomBytes(32).toString('hex'));
  cluster = await TestCluster.start({ flags: [...flags, '--bcrypt-cost=4'] });
  client = connect(cluster.endpoints);
});

afterAll(async () => {
  await client?.close();
  await cluster?.stop();
  rmSync(folder, { recursive: true });
});

async function otherCluster(more: readonly string[]): Promise<TestCluster> {
  const other = await TestCluster.prepare({ voters: 1, flags: [...flags, ...more] });
  onTestFinished(() => other.stop());
  other.member('n1').process.start();
  return other;
}

describe('a cluster with --backup-url', () => {
  it('has a follower make the backups, and says how old they are', async () => {
    const { id: lease } = await client.lease.grant(600);
    await client.put('kept', 'a');
    const { revision } = (await client.put('leased', 'b', { lease })).header;
    before = { revision, lease, keys: await keysAt(client, revision) };
    const { name: leader } = await cluster.leader();
    await statusWhen(
      client,
      'a backup by a follower',
      (now) => now.revision >= revision && ![leader, ''].includes(now.memberName),
    );
    const line = new RegExp(
      `The last good backup is \\d+s old, at revision ${revision}\\. n\\d writes backups to file:`,
    );
    expect((await ctl('backup', 'status')).stdout).toMatch(line);
    expect((await ctl('status')).stdout).toMatch(/^BACKUPS\n +The last good backup is/m);
    const metrics = await (await fetch(`${cluster.member(leader).clientUrl}/metrics`)).text();
    expect(metrics).toMatch(/^understudy_backup_age_seconds \d/m);
    expect(metrics).toMatch(/^understudy_backup_failing 0$/m);
  });

  it('goes on with another member, without a gap, although the history is compacted', async () => {
    const { memberName } = await statusWhen(client, 'a maker', ({ memberId }) => memberId !== 0);
    await cluster.member(memberName).process.end('SIGKILL');
    client.setEndpoints(cluster.members.flatMap(({ name, clientUrl }) => (name === memberName ? [] : clientUrl)));
    await client.lease.revoke(before.lease);
    await client.delete('kept');
    const { revision } = (await client.put('later', 'c')).header;
    await client.compact(revision);
    await statusWhen(client, 'a backup by another member', (now) => now.revision === revision);
    const { chains } = JSON.parse((await capture(['backup', 'list', ...place, '-w', 'json'])).stdout);
    expect(chains).toMatchObject([{ timeline: 1, firstRevision: 1, lastRevision: revision }]);
  });

  it('makes a full backup on request, for root only', async () => {
    expect((await ctl('policy', 'set', 'failoverAfter=47s')).stderr).toBe('');
    await client.auth.userAdd('root', { password: ROOT.password });
    await client.auth.userGrantRole('root', 'root');
    await client.auth.userAdd('guest', { password: 'guest' });
    await client.auth.enable();
    expect((await ctl('backup', 'now', '--user=guest:guest')).stderr).toContain('permission denied');
    expect((await ctl('backup', 'now', '--user=root:secret')).stdout).toMatch(/^n\d has uploaded a full backup of/);
    expect(await capture(['backup', 'verify', ...place])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^Good/),
    });
    expect((await capture(['backup', 'verify', `--backup-url=${url}`])).stdout).toContain('no key file is given');
  });

  it('is not restored to a time without authentication, unless a flag chooses the users', async () => {
    const flags = [...place, `--to-revision=${before.revision}`];
    const { code, stderr } = await capture(['backup', 'restore', ...flags, `--data-dir=${folder}/refused`]);
    expect({ code, written: readdirSync(folder) }).toEqual({ code: 1, written: ['backups', 'key'] });
    expect(stderr).toContain('no longer has: access without authentication');
    expect(stderr).toMatch(/run: ctl backup restore .*refused --access=newest\n.*refused --access=earlier\n/);
    await withRestored([...flags, '--access=newest'], async ({ url: endpoint, raisedRevision }) => {
      await using root = connect([endpoint], ROOT);
      expect(await keysAt(root, raisedRevision)).toEqual(before.keys);
      expect((await capture([`--endpoints=${endpoint}`, 'get', 'kept'])).stderr).toContain('user name is empty');
    });
  });

  it('is restored to a revision, with the lease of that time, raised and compacted', async () => {
    await withRestored(
      [...place, `--to-revision=${before.revision}`, '--access=earlier'],
      async ({ url: endpoint, raisedRevision }) => {
        const restored = connect([endpoint]);
        onTestFinished(() => restored.close());
        expect(raisedRevision).toBeGreaterThan(1e12);
        expect(await keysAt(restored, raisedRevision)).toEqual(before.keys);
        expect(await restored.lease.timeToLive(before.lease)).toMatchObject({ grantedTtl: 600 });
        await expect(keysAt(restored, before.revision)).rejects.toThrow('compacted');
      },
    );
  });

  it('keeps another cluster out of its prefix, which serves all the same', async () => {
    const stranger = connect((await otherCluster([])).endpoints);
    onTestFinished(() => stranger.close());
    await statusWhen(stranger, 'a refusal', ({ error }) =>
      /has the backups of cluster \w+; restore from them/.test(error),
    );
    await stranger.put('own', 'key');
    expect(readdirSync(join(folder, 'backups/timelines'))).toHaveLength(1);
  });

  it('is founded anew from the newest backup, with users and policy, and begins a new timeline', async () => {
    await Promise.all(cluster.members.map(({ process }) => process.running && process.end('SIGKILL')));
    const successor = await otherCluster(['--backup-restore=always']);
    const root = connect(successor.endpoints, ROOT);
    onTestFinished(() => root.close());
    expect((await root.getAll('')).kvs.map((kv) => kv.keyText())).toEqual(['later']);
    const policy = await capture([`--endpoints=${successor.endpoints}`, '--user=root:secret', 'policy', 'get']);
    expect(policy.stdout).toMatch(/failoverAfter\W+47s/);
    await statusWhen(root, 'a second timeline', ({ timeline, error }) => timeline === 2 && error === '');

    // The flag is for the founding only.
    const { process } = successor.member('n1');
    const { revision } = (await root.put('new', 'd')).header;
    await process.end('SIGKILL');
    process.start();
    expect((await root.get('new')).header.revision).toBe(revision);
  });
});

it('a shutdown under load uploads every acknowledged write, which a drill restores', async () => {
  const own = mkdtempSync(join(tmpdir(), 'backup-'));
  onTestFinished(() => rmSync(own, { recursive: true }));
  const serverFlags = [`--backup-url=file://${own}`, '--backup-interval=1h'];
  const stopping = await TestCluster.start({ flags: serverFlags });
  onTestFinished(() => stopping.stop());
  const writer = connect(stopping.endpoints);
  await statusWhen(writer, 'the first backup', ({ lastGoodMs }) => lastGoodMs > 0);
  let acknowledged = (await writer.put('a', '')).header.revision;
  const load = (async () => {
    for (;;) acknowledged = (await writer.put('a', '')).header.revision;
  })().catch(() => undefined);
  await Promise.all(stopping.members.map(({ process }) => process.end('SIGTERM')));
  await Promise.all([writer.close(), load]);

  const drill = await TestCluster.start({
    voters: 1,
    flags: ['--backup-restore=always', `--backup-restore-url=file://${own}`],
  });
  onTestFinished(() => drill.stop());
  const reader = connect(drill.endpoints);
  onTestFinished(() => reader.close());
  expect((await reader.getAll('')).kvs[0]?.modRevision).toBeGreaterThanOrEqual(acknowledged);
  expect(readdirSync(join(own, 'timelines'))).toHaveLength(1);
});

describe('--backup-restore', () => {
  it.each([
    [1, 'always', /--backup-restore: file:\S+ has no backup/],
    [3, 'if-any', /--backup-restore: --initial-cluster has several members/],
  ])('founds nothing with %i members and %s, under an empty prefix', async (voters, when, text) => {
    const empty = mkdtempSync(join(tmpdir(), 'backup-'));
    onTestFinished(() => rmSync(empty, { recursive: true }));
    const other = await TestCluster.prepare({
      voters,
      flags: [`--backup-url=file://${empty}`, `--backup-restore=${when}`],
    });
    onTestFinished(() => other.stop());
    const { process } = other.member('n1');
    process.start();
    expect((await process.exited()).code).not.toBe(0);
    expect(process.output).toMatch(text);
  });
});

it.each([
  [['list'], 'backup list needs --backup-url'],
  [['list', '--backup-url=/backups'], '--backup-url: it begins with neither file: nor s3:'],
  [['restore', ...place, '--to-time=2031-05-17T14:30:00'], 'is not a time with a zone'],
  [['restore', ...place, '--to-time=2031-02-30T14:30:00Z'], 'is not a time with a zone'],
  [['restore', ...place, '--to-time=2001-05-17 14:30+02:00'], 'has no backup that old'],
  [['restore', ...place, '--to-revision=999'], 'has no backup of revision 999; it has revisions 1 to 6, '],
  [['restore', ...place, '--access=both'], 'Allowed choices are newest, earlier'],
  [['restore', ...place, '--timeline=1', '--to-revision=999'], 'it has revisions 1 to 6\n'],
  [['restore', ...place, '--to-revision=0'], '--to-revision is 0; it must be at least 1'],
])('bad flags are refused, and leave nothing (%#)', async (words, text) => {
  const dataDir = words[0] === 'restore' ? [`--data-dir=${folder}/refused`] : [];
  expect((await capture(['backup', ...words, ...dataDir])).stderr).toContain(text);
  expect(readdirSync(folder)).toEqual(['backups', 'key']);
});
