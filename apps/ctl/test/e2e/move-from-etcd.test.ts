/** Data of a real etcd goes in and out again. It runs with the etcd that is first in PATH, 3.4 to 3.7. */
import { existsSync } from 'node:fs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { lacks, type ServerKind, TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { capture } from '../capture.js';
import { runProgram } from './processes.js';

const ROOT = '--user=root:grün';
const clusters: TestCluster[] = [];

afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())));

async function prepare(kind: ServerKind): Promise<TestMember> {
  const flags = ['--bcrypt-cost=4', '--heartbeat-interval=50', '--election-timeout=500'];
  const cluster = await TestCluster.prepare({ kind, voters: 1, flags });
  clusters.push(cluster);
  return cluster.member('n1');
}

async function start(member: TestMember): Promise<void> {
  member.process.start();
  await member.process.answers(`${member.clientUrl}/health`);
}

function place({ name, dataDir, peerUrl }: TestMember): string[] {
  const urls = [`--initial-cluster=${name}=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`];
  return [`--name=${name}`, `--data-dir=${dataDir}`, ...urls];
}

function tryEtcdctl(member: TestMember, words: readonly string[], stdin = '') {
  const patience = ['--dial-timeout=60s', '--command-timeout=60s'];
  return runProgram('etcdctl', [`--endpoints=${member.clientUrl}`, ...patience, ...words], {}, stdin);
}

async function etcdctl(member: TestMember, ...words: string[]): Promise<string> {
  const { code, stdout, stderr } = await tryEtcdctl(member, words);
  expect(code, stderr).toBe(0);
  return stdout;
}

/** Calls the JSON gateway, and returns the answer without its header but for the revision. */
async function call(member: TestMember, path: string, body: object, token = ''): Promise<Record<string, unknown>> {
  const headers = token === '' ? {} : { authorization: token };
  const response = await fetch(`${member.clientUrl}/v3/${path}`, {
    method: 'POST',
    body: JSON.stringify(body),
    headers,
  });
  const { header, ...answer } = (await response.json()) as { header?: { revision: string }; message?: string };
  return response.ok ? { ...answer, revision: header?.revision } : { error: answer.message };
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const put = (key: string, value: string, lease = '0') => ({ key: base64(key), value: base64(value), lease });
const ALL = { key: base64('\0'), range_end: base64('\0') };
const COMPACTED = 4;
const REVISION = 9;

async function fill(etcd: TestMember): Promise<void> {
  const many = (value: string) => Array.from({ length: 120 }, (_, at) => ({ request_put: put(`many/${at}`, value) }));
  const deleteAgain = [{ request_delete_range: { key: base64('many/1'), range_end: base64('many/2') } }];
  const steps: [string, object][] = [
    ['lease/grant', { ID: '-77', TTL: 3600 }],
    ['lease/grant', { ID: '9007199254740993', TTL: 7200 }],
    ['kv/put', put('app/a', 'first')],
    ['kv/put', put('app/a', 'second')],
    ['kv/txn', { success: many('x'.repeat(100)) }],
    ['kv/put', put('large', 'l'.repeat(20_000))],
    ['kv/txn', { success: many('y') }],
    ['kv/txn', { success: deleteAgain }],
    ['kv/put', put('leased', '', '-77')],
    ['kv/put', put('app/a', 'third', '9007199254740993')],
    ['kv/compaction', { revision: COMPACTED, physical: true }],
    ['auth/role/add', { name: 'reader' }],
    ['auth/role/grant', { name: 'reader', perm: { key: base64('app/'), range_end: base64('app0') } }],
    ['auth/user/add', { name: 'root', password: 'grün' }],
    ['auth/user/add', { name: 'ann', password: 'secret' }],
    ['auth/user/add', { name: 'machine', options: { no_password: true } }],
    ['auth/role/add', { name: 'root' }],
    ['auth/user/grant', { user: 'root', role: 'root' }],
    ['auth/user/grant', { user: 'ann', role: 'reader' }],
    ['auth/enable', {}],
  ];
  for (const [path, body] of steps) expect(await call(etcd, path, body), path).not.toHaveProperty('error');
}

async function login(member: TestMember, name: string, password: string): Promise<string | undefined> {
  return (await call(member, 'auth/authenticate', { name, password }))['token'] as string | undefined;
}

/** What root sees at every revision, of leases and of users, and what ann may do. */
async function view(member: TestMember): Promise<unknown[]> {
  const [root, ann] = [await login(member, 'root', 'grün'), await login(member, 'ann', 'secret')];
  expect([root, ann]).toEqual([expect.any(String), expect.any(String)]);
  const seen: unknown[] = [await login(member, 'ann', 'wrong'), await login(member, 'machine', '')];
  for (let revision = COMPACTED - 1; revision <= REVISION; revision++) {
    seen.push(await call(member, 'kv/range', { ...ALL, revision }, root));
  }
  for (const ID of ['-77', '9007199254740993']) {
    const { grantedTTL, keys } = await call(member, 'lease/timetolive', { ID, keys: true }, root);
    seen.push(grantedTTL, keys);
  }
  seen.push((await call(member, 'auth/user/list', {}, root))['users']);
  for (const key of ['app/a', 'large']) seen.push(await call(member, 'kv/range', { key: base64(key) }, ann));
  return seen;
}

async function hashOf(etcd: TestMember): Promise<unknown[]> {
  const [{ HashKV }] = JSON.parse(await etcdctl(etcd, ROOT, 'endpoint', 'hashkv', '--write-out=json'));
  expect(HashKV.hash).toBeGreaterThan(0);
  return [HashKV.hash, HashKV.compact_revision];
}

/** etcd 3.4 has no etcdutl, and the etcdctl of 3.6 no longer restores. */
async function restoreToEtcd(file: string): Promise<TestMember> {
  const etcd = await prepare('etcd');
  const isOld = (await runProgram('etcdctl', ['version'])).stdout.includes('version: 3.4');
  const { code, stderr } = await runProgram(isOld ? 'etcdctl' : 'etcdutl', [
    'snapshot',
    'restore',
    file,
    ...place(etcd),
  ]);
  expect(code, stderr).toBe(0);
  await start(etcd);
  return etcd;
}

describe.skipIf(lacks('etcd', 'etcdctl'))('with the data of an etcd', () => {
  let etcd: TestMember;
  let expected: unknown[];
  let hash: unknown;
  const path = (name: string): string => join(etcd.dataDir, '..', name);

  beforeAll(async () => {
    etcd = await prepare('etcd');
    await start(etcd);
    await fill(etcd);
    [expected, hash] = [await view(etcd), await hashOf(etcd)];
    await etcdctl(etcd, ROOT, 'snapshot', 'save', path('etcd.db'));
  });

  async function save(ours: TestMember, name: string): Promise<string> {
    const saved = await capture([`--endpoints=${ours.clientUrl}`, ROOT, 'snapshot', 'save', path(name)]);
    expect(saved).toMatchObject({ code: 0 });
    return path(name);
  }

  test('a snapshot goes in and out again, with equal keys, history, leases, logins and hash', async () => {
    const ours = await prepare('understudy');
    const restored = await capture(['snapshot', 'restore', path('etcd.db'), ...place(ours), '--bump-revision=0']);
    expect(restored.stdout.split('\n').slice(0, -1)).toEqual([
      expect.stringMatching(/^Restored 92 keys at revision 9 to /),
      'Read from etcd: 275 changes of keys (compacted at 4), 2 leases, 3 users, 2 roles; authentication is on',
      'Left out: the id of the cluster, 1 member',
    ]);
    await start(ours);
    expect(await view(ours)).toEqual(expected);

    await etcdctl(ours, ROOT, 'user', 'add', 'new\u001b:password');
    const exported = await capture(['snapshot', 'export', await save(ours, 'ours.snap'), path('back.db')]);
    expect(exported).toMatchObject({ code: 0, stderr: '' });
    expect(exported.stdout).toMatch(/^Exported 92 keys at revision 9 .*cluster\nNeeds a new password: new\\x1b\n$/s);
    const back = await restoreToEtcd(path('back.db'));
    expect(await login(back, 'new\u001b', 'password')).toBeUndefined();
    await etcdctl(back, ROOT, 'user', 'delete', 'new\u001b');
    expect(await view(back)).toEqual(expected);
    expect(await hashOf(back)).toEqual(hash);

    // etcd goes on with the file: it deletes from the trees, and rewrites them.
    await etcdctl(back, ROOT, 'del', '--prefix', '');
    await etcdctl(back, ROOT, 'compaction', '--physical', String(REVISION + 1));
    await etcdctl(back, ROOT, 'defrag');
  });

  test('an export keeps a raised revision, and can give root a password', async () => {
    const ours = await prepare('understudy');
    const { stdout } = await capture([
      'snapshot',
      'restore',
      path('etcd.db'),
      ...place(ours),
      '--bump-revision=1000',
      '--mark-compacted',
    ]);
    const raised = Number(/raised to (\d+)/.exec(stdout)?.[1]);
    await start(ours);
    expect(await tryEtcdctl(ours, [ROOT, 'user', 'passwd', 'root', '--interactive=false'], 'grün\n')).toMatchObject({
      code: 0,
    });
    const words = ['snapshot', 'export', await save(ours, 'raised.snap'), path('raised.db')];
    expect(await capture(words)).toMatchObject({
      stdout: expect.stringContaining('Needs a new password: root\n'),
      stderr: expect.stringContaining('export again with --new-root-password'),
    });
    expect(await capture([...words, '--new-root-password'], { stdin: 'other\n' })).toMatchObject({
      code: 0,
      stderr: '',
    });
    const back = await restoreToEtcd(path('raised.db'));
    const token = await login(back, 'root', 'other');
    expect(await call(back, 'kv/range', ALL, token)).toMatchObject({ count: '92', revision: String(raised) });
    expect(await call(back, 'kv/range', { ...ALL, revision: raised - 1 }, token)).toEqual({
      error: expect.stringContaining('compacted'),
    });
  });

  test('a damaged or bare file is refused, and nothing is left of the restore', async () => {
    const ours = await prepare('understudy');
    const intact = await readFile(path('etcd.db'));
    const restore = async (bytes: Uint8Array, ...flags: string[]): Promise<string> => {
      await writeFile(path('harmed.db'), bytes);
      const { code, stderr } = await capture(['snapshot', 'restore', path('harmed.db'), ...place(ours), ...flags]);
      expect([code, await readdir(join(ours.dataDir, '..'))]).toEqual([1, []]);
      return stderr;
    };
    // Free pages may have the revision too.
    const revision6 = `\0\0\0\0\0\0\0\x06_\0\0\0\0\0\0\0\x01\n`;
    const harmed = Buffer.from(intact.toString('latin1').replaceAll(revision6, revision6.replace('_', '-')), 'latin1');
    expect(await restore(harmed)).toMatch(/damaged: its hash is not the one at its end/);
    expect(await restore(harmed, '--skip-hash-check')).toMatch(/damaged: .*page \d+/);
    expect(await restore(intact.subarray(0, 10_000))).toMatch(/damaged: it ends after 10000 of \d+ bytes/);
    expect(await restore(intact.subarray(0, -32))).toMatch(/does not end with a hash.*--skip-hash-check/);
  });

  test('the directory of a member is taken after a clean stop, and not while it runs or lacks writes', async () => {
    const ours = await prepare('understudy');
    const restore = (to: TestMember) =>
      capture(['snapshot', 'restore', etcd.dataDir, ...place(to), '--bump-revision=0']);
    expect(await restore(ours)).toMatchObject({ code: 1, stderr: expect.stringContaining('etcdctl snapshot save') });
    await etcd.process.stop();
    expect(await restore(ours)).toMatchObject({ code: 0, stderr: expect.stringContaining('no hash was checked') });
    await start(ours);
    expect(await view(ours)).toEqual(expected);

    // The database is committed too late for the write.
    etcd.process.start(['--backend-batch-interval=1h']);
    await waitUntil('etcd has a leader', async () => (await login(etcd, 'root', 'grün')) !== undefined);
    await etcdctl(etcd, ROOT, 'put', 'late', 'write');
    await etcd.process.end('SIGKILL');
    const other = await prepare('understudy');
    expect((await restore(other)).stderr).toMatch(
      /the WAL has 1 write after entry \d+ .*: start etcd, save a snapshot/,
    );
    expect(existsSync(other.dataDir)).toBe(false);
  });
});
