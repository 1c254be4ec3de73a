// undelete after a compaction, at real servers that upload their changes only on request.
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Client } from '@understudy/client';
import {
  LAST_RELEASE,
  lacks,
  lacksReleases,
  releasedServer,
  SERVER_BIN,
  TestCluster,
  waitUntil,
} from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { type Captured, capture } from '../capture.js';
import { connect, statusWhen } from './backups.js';
import { putAll, textsUnder } from './undeleting.js';

interface Site {
  readonly client: Client;
  readonly folder: string;
  /** The flags that name its backups. */
  readonly place: readonly string[];
  ctl(...words: string[]): Promise<Captured>;
  /** Of the prefix `jobs/`, with `place`. */
  undelete(...flags: string[]): Promise<Captured>;
  upload(): Promise<void>;
  compact(): Promise<void>;
}

/** A cluster that has made its first full backup. */
async function newSite(server = SERVER_BIN): Promise<Site> {
  const folder = mkdtempSync(join(tmpdir(), 'undelete-'));
  writeFileSync(join(folder, 'key'), randomBytes(32).toString('hex'));
  const place = [`--backup-url=file://${folder}/backups`, `--backup-key-file=${folder}/key`];
  const flags = [...place, '--backup-interval=1h', '--bcrypt-cost=4'];
  const cluster = await TestCluster.start({ voters: 1, flags, command: [process.execPath, server] });
  const client = connect(cluster.endpoints);
  onTestFinished(async () => {
    await client.close();
    await cluster.stop();
    rmSync(folder, { recursive: true });
  });
  const ctl = (...words: string[]) => capture([`--endpoints=${cluster.endpoints}`, '--command-timeout=60s', ...words]);
  const upload = async () => expect(await ctl('backup', 'now', '--changes-only')).toMatchObject({ code: 0 });
  await client.put('first', 'write');
  await waitUntil('the first backup', () => upload().then(() => true));
  await statusWhen(client, 'a good backup', ({ revision }) => revision > 1);
  return {
    ...{ client, folder, place, ctl, upload },
    undelete: (...words) => ctl('undelete', 'jobs/', '--prefix', ...place, ...words),
    compact: async () => void (await client.compact((await client.put('tick', '')).header.revision)),
  };
}

/** Writes the jobs, deletes them, and resolves with the flag for the revision in between. */
async function deleteJobs({ client }: Site, names: readonly string[]): Promise<string> {
  const revision = await putAll(client, 'jobs/', names);
  await client.delete({ prefix: 'jobs/' });
  return `--rev=${revision}`;
}

async function consume({ client }: Site, name: string): Promise<void> {
  await client.put(`jobs/${name}`, 'newer');
  await client.delete(`jobs/${name}`);
}

it.for(['this', 'the last'])(
  'at %s release, reads old values and later writes from the backups, and a repeat revives nothing',
  { timeout: 600_000 },
  async (release, { skip }) => {
    skip(release !== 'this' && lacksReleases());
    const site = await newSite(release === 'this' ? SERVER_BIN : await releasedServer(LAST_RELEASE));
    const { client } = site;
    await client.put('jobs/leased', 'old', { lease: (await client.lease.grant(600)).id });
    await putAll(client, 'jobs', ['/done-before', '0']);
    await client.delete({ from: 'jobs/done-before', to: 'jobs/e' });
    const rev = await deleteJobs(site, ['1', '2', 'in-backup', 'in-history', 'not-uploaded', 'repaired']);
    await client.delete('jobs0');
    await consume(site, 'in-backup');
    await client.put('jobs/repaired', 'newer');
    await site.upload();
    await consume(site, 'not-uploaded');
    await site.compact();
    await consume(site, 'in-history');

    expect((await site.undelete(rev)).stdout).toMatch(
      /Restored 2 keys of revision \d+ from the backups, and skipped 5/,
    );
    expect(await textsUnder(client, 'jobs')).toEqual({ '/1': 'old', '/2': 'old', '/repaired': 'newer' });

    await client.delete('jobs/1');
    await site.compact();
    expect((await site.undelete(rev)).stdout).toContain('Restored 0 keys');
    expect(await textsUnder(client, 'jobs/')).toEqual({ 2: 'old', repaired: 'newer' });
  },
);

it('finds the revision of a time, also if the delete is not uploaded yet', async () => {
  const site = await newSite();
  await putAll(site.client, 'jobs/', ['1']);
  await site.upload();
  const timeMs = Date.now();
  await waitUntil('the clock has moved on', () => Date.now() > timeMs + 10);
  await site.client.put('jobs/1', 'newer');
  await deleteJobs(site, ['2']);
  expect((await site.undelete('--to-time=2020-01-01T00:00Z')).stderr).toContain('has no backup that old');
  expect(await site.undelete(`--to-time=${new Date(timeMs).toISOString()}`)).toMatchObject({ code: 0 });
  expect(await textsUnder(site.client, 'jobs/')).toEqual({ 1: 'old' });
});

it('refuses if later changes are in neither the backups nor the history', async () => {
  const site = await newSite();
  const rev = await deleteJobs(site, ['1', '2']);
  await site.upload();
  await consume(site, '1');
  await site.upload();
  const changes = join(site.folder, 'backups/000001/changes');
  const lost = readdirSync(changes).sort().at(-1) as string;
  await site.compact();
  await site.ctl('backup', 'now');
  await site.upload();
  rmSync(join(changes, lost));
  const { code, stderr } = await site.undelete(rev);
  expect(stderr).toMatch(/no backup has the changes of revisions 6 to 7; .*ctl backup restore --to-revision 4/);
  expect([code, await textsUnder(site.client, 'jobs/')]).toEqual([1, {}]);
});

it('tells a user who may not request an upload to wait for it', async () => {
  const site = await newSite();
  const rev = await deleteJobs(site, ['1']);
  await site.upload();
  await consume(site, 'other');
  await site.compact();
  for (const words of [
    'user add root:secret',
    'user grant-role root root',
    'user add app:secret',
    'role add jobs',
    'role grant-permission jobs readwrite jobs/ --prefix',
    'user grant-role app jobs',
    'auth enable',
  ]) {
    await site.ctl(...words.split(' '));
  }
  expect((await site.undelete(rev, '--user=app:secret')).stderr).toContain(
    '"ctl backup status" has reached revision 6',
  );
  await site.ctl('backup', 'now', '--changes-only', '--user=root:secret');
  expect((await site.undelete(rev, '--user=app:secret')).stdout).toContain('Restored 1 key');
});

it("refuses another cluster's backups, and asks for the URL and the key", async () => {
  const [site, other] = [await newSite(), await newSite()];
  let rev = '';
  for (const each of [other, site]) {
    rev = await deleteJobs(each, ['1']);
    await each.compact();
    await each.upload();
  }
  const errorWith = async (...flags: string[]) => (await site.ctl('undelete', 'jobs/1', rev, ...flags)).stderr;
  expect(await errorWith(...other.place)).toContain("does not have this cluster's last backup");
  expect(await errorWith()).toContain(`add --backup-url for the backups at file://${site.folder}/backups`);
  expect(await errorWith(...site.place.slice(0, 1))).toContain('give the key with --backup-key-file');
  expect(await textsUnder(site.client, 'jobs/')).toEqual({});
});

it('refuses a revision from before a restore, although the former timeline has it', async () => {
  const site = await newSite();
  const rev = await deleteJobs(site, ['1']);
  await site.upload();
  const restored = await TestCluster.prepare({ voters: 1, flags: site.place });
  onTestFinished(() => restored.stop());
  const { dataDir, peerUrl, process: server, clientUrl } = restored.member('n1');
  const member = [`--name=n1`, `--initial-advertise-peer-urls=${peerUrl}`, `--initial-cluster=n1=${peerUrl}`];
  await capture(['backup', 'restore', ...site.place, ...member, `--data-dir=${dataDir}`]);
  server.start();
  const ctl = (...words: string[]) => capture([`--endpoints=${clientUrl}`, ...words]);
  await waitUntil('the next timeline', async () => (await ctl('backup', 'now')).code === 0);
  expect((await ctl('undelete', 'jobs/1', rev, ...site.place)).stderr).toMatch(
    /has no backup of revision 3;.* reads only the current timeline/,
  );
});

it.skipIf(lacks('etcd'))('refuses an etcd', async () => {
  const etcd = await TestCluster.start({ kind: 'etcd', voters: 1 });
  onTestFinished(() => etcd.stop());
  expect(await capture([`--endpoints=${etcd.endpoints}`, 'undelete', 'k', '--rev=1'])).toMatchObject({ code: 4 });
});
