/** Conversions from and to etcd's files, without a server. */
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type EtcdState, openEtcdData, writeEtcdSnapshot } from '@understudy/etcd-data';
import { packSnapshot } from '@understudy/mvcc';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { capture } from './capture.js';

const [key, value] = [Buffer.from('k'), Buffer.from('v')];
const history = [{ key, value, modRevision: 2, sub: 0, deleted: false, createRevision: 2, version: 1, lease: 7n }];
const state: EtcdState = {
  ...{ revision: 2, compactRevision: -1, leases: [], authEnabled: false, authRevision: 2, roles: [] },
  users: [{ name: 'odd', passwordHash: 'scrypt$2$1$1$$', noPassword: false, roles: [] }],
};

async function* changes(): AsyncGenerator<typeof history> {
  yield history;
}

let folder: string;
const path = (name: string): string => join(folder, name);

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'etcd-files-'));
  await writeEtcdSnapshot(path('etcd'), (add) => add(history).then(() => state));
  await writeFile(path('ours'), packSnapshot(state, changes));
});

afterEach(() => rm(folder, { recursive: true }));

test('a restore names keys whose lease is gone, and users whose hash is not by bcrypt', async () => {
  expect(await capture(['snapshot', 'restore', path('etcd'), `--data-dir=${path('data')}`])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('Needs a new password: odd\n'),
    stderr: expect.stringContaining('1 key with a lease that is gone will not expire'),
  });
});

test('members that are restored from one file of etcd get the same cluster id', async () => {
  const ids = [];
  for (const name of ['a', 'b']) {
    const { stdout } = await capture([
      ...['snapshot', 'restore', path('etcd'), `--data-dir=${path(name)}`, `--name=${name}`],
      ...['--initial-cluster=a=http://a:2380,b=http://b:2380', `--initial-advertise-peer-urls=http://${name}:2380`],
    ]);
    ids.push(/of cluster (\w+)/.exec(stdout)?.[1]);
  }
  expect(ids).toEqual([expect.any(String), ids[0]]);
});

test('an export leaves out the checkpoints of leases, by which etcd would renew them', async () => {
  const leased = { ...state, leases: [{ id: 7n, ttl: 60, remainingTtl: 10 }] };
  await writeFile(path('leased'), packSnapshot(leased, changes));
  expect(await capture(['snapshot', 'export', path('leased'), path('new')])).toMatchObject({ code: 0 });
  const exported = await openEtcdData(path('new'));
  await exported.close();
  expect(exported.state.leases).toEqual([{ id: 7n, ttl: 60, remainingTtl: 0 }]);
});

test('an interrupt ends a restore or an export, and leaves nothing', async () => {
  const restores = ['etcd', 'ours'].map((name) => ['restore', path(name), `--data-dir=${path('data')}`]);
  for (const words of [...restores, ['export', path('ours'), path('new')]]) {
    const ended = await capture(['snapshot', ...words], { interrupted: AbortSignal.abort() });
    expect(ended).toMatchObject({ code: 5, stdout: '' });
    expect((await readdir(folder)).sort()).toEqual(['etcd', 'ours']);
  }
});

test.each([
  [['ours'], /requires two arguments/],
  [['none', 'new'], /open .*none: no such file or directory/],
  [['.', 'new'], /is a directory; make a file with "snapshot save"/],
  [['ours', 'no/new'], /no such directory/],
  [['ours', '.'], /is not a regular file/],
  [['ours', 'ours'], /is the snapshot itself/],
  [['etcd', 'new'], /this is a snapshot of etcd/],
  [['short', 'etcd'], /the snapshot is damaged/],
  [['ours', 'etcd', '--new-root-password'], /the snapshot has no user root/],
])('export %j is refused, and changes nothing', async (words, message) => {
  await writeFile(path('short'), (await readFile(path('ours'))).subarray(0, -1));
  const files = async () => Promise.all((await readdir(folder)).sort().map((name) => readFile(path(name), 'latin1')));
  const before = await files();
  const named = words.map((word) => (word.startsWith('--') ? word : path(word)));
  const { code, stderr } = await capture(['snapshot', 'export', ...named], { stdin: 'password\n' });
  expect([code === 0, stderr]).toEqual([false, expect.stringMatching(message)]);
  expect(await files()).toEqual(before);
});

test.each([
  ['status', '.', 'is a directory'],
  ['save', 'no/new', 'no such file or directory'],
])('snapshot %s %s names the given path in its error', async (command, name, cause) => {
  const { stderr } = await capture(['snapshot', command, path(name), `--endpoints=unix://${path('socket')}`]);
  expect(stderr).toBe(`Error: open ${path(name)}: ${cause}\n`);
});
