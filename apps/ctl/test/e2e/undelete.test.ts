// undelete from the history of a real server. Each test has its own prefix.
import { execFileSync } from 'node:child_process';
import { type Client, ClientError } from '@understudy/client';
import { TestCluster, waitUntil } from '@understudy/testbed';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { type CaptureOptions, capture } from '../capture.js';
import { connect } from './backups.js';
import { aroundNextTxn, putAll, textsUnder } from './undeleting.js';

let cluster: TestCluster;
let client: Client;

const ctl = (words: readonly string[], options?: CaptureOptions) =>
  capture([`--endpoints=${cluster.endpoints}`, '--command-timeout=60s', ...words], options);
const undelete = (prefix: string, revision: number, ...flags: string[]) =>
  ctl(['undelete', prefix, '--prefix', `--rev=${revision}`, ...flags]);

/** Writes the keys, deletes them, and resolves with the revision in between. */
async function deleted(prefix: string, names: readonly string[]): Promise<number> {
  const revision = await putAll(client, prefix, names);
  await client.delete({ prefix });
  return revision;
}

const numbers = (count: number): string[] => Array.from({ length: count }, (_, at) => String(at).padStart(4, '0'));

beforeAll(async () => {
  const flags = ['--max-txn-ops=50', '--max-request-bytes=100000', '--bcrypt-cost=4'];
  cluster = await TestCluster.start({ voters: 1, flags });
  client = connect(cluster.endpoints);
}, 180_000);

afterEach(() => void vi.restoreAllMocks());

afterAll(async () => {
  await client?.close();
  await cluster?.stop();
});

it('puts back the deleted keys with their old values, and lists those that it skips', async () => {
  const { id: lease } = await client.lease.grant(600);
  await client.put('a/leased', 'old', { lease });
  await client.put('a/empty', '');
  await client.put('a0', 'beside the range');
  const revision = await putAll(client, 'a/', ['changed', 'consumed', 'kept', 'leased-later', 'plain', 'repaired']);
  await client.put('a/changed', 'newer');
  await client.put('a/kept', 'newer');
  await client.put('a/leased-later', 'newer', { lease });
  await client.put('a/younger', 'newer');
  await client.delete({ from: 'a/', to: 'a/kept' });
  await client.delete({ from: 'a/l', to: 'a1' });
  await client.put('a/repaired', 'newer');
  await client.put('a/consumed', 'newer');
  const { header } = await client.delete('a/consumed');
  const lines = [
    'would restore "a/changed"',
    'skipped "a/consumed": it was written again after its delete',
    'would restore "a/empty"',
    'skipped "a/leased": it had a lease',
    'skipped "a/leased-later": it had a lease',
    'would restore "a/plain"',
    'skipped "a/repaired": it was written again after its delete',
  ];

  expect((await undelete('a/', revision, '--dry-run')).stdout.split('\n')).toEqual([
    ...lines,
    `Would restore 3 keys of revision ${revision} from the history, and skip 4`,
    '',
  ]);
  expect((await client.get('a')).header.revision).toBe(header.revision);

  const { code, stdout } = await undelete('a/', revision);
  expect([code, ...stdout.split('\n')]).toEqual([
    0,
    ...lines.filter((line) => line.startsWith('skipped')),
    `Restored 3 keys of revision ${revision} from the history, and skipped 4`,
    '',
  ]);
  expect(await textsUnder(client, 'a')).toEqual({
    ...{ '/changed': 'old', '/empty': '', '/plain': 'old' },
    ...{ '/kept': 'newer', '/repaired': 'newer' },
  });
});

it.each([
  [['zb/2'], ['2']],
  [
    ['zb/1', 'zb/3'],
    ['1', '2'],
  ],
  [
    ['zb/2', '--from-key'],
    ['2', '3'],
  ],
  [['zb/3', 'zb/1'], []],
  [
    ['', '--prefix'],
    ['1', '2', '3'],
  ],
])('takes the keys %j as del does', async (words, expected) => {
  const revision = await deleted('zb/', ['1', '2', '3']);
  expect(await ctl(['undelete', ...words, `--rev=${revision}`])).toMatchObject({ code: 0 });
  expect(Object.keys(await textsUnder(client, 'zb/'))).toEqual(expected);
});

it('takes the command that the event of a delete suggests', async () => {
  const prefix = "-it's a $key/";
  await deleted(prefix, numbers(10));
  const [, line] = await waitUntil('the event', async () => /undo: ctl (.*)/.exec((await ctl(['events'])).stdout));
  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${line}`], { encoding: 'utf8' });
  expect(await ctl(words.trimEnd().split('\n'))).toMatchObject({ code: 0 });
  expect(Object.keys(await textsUnder(client, prefix))).toEqual(numbers(10));
});

it('prints any key as text, and as base64 in JSON', async () => {
  const key = Buffer.from('c/\x1b[2J\n\xff', 'latin1');
  await client.put(key, 'old');
  const revision = await deleted('c/', []);
  expect((await undelete('c/', revision, '--dry-run')).stdout).toContain('would restore "c/\\x1b[2J\\n\\xff"\n');
  expect(JSON.parse((await undelete('c/', revision, '-w', 'json')).stdout)).toEqual({
    ...{ revision, source: 'history', dry_run: false, restored: 1, skipped: 0, present: 0 },
    keys: [{ key: key.toString('base64'), outcome: 'restored' }],
  });
});

it('does not overwrite a key that a client creates just before the transaction', async () => {
  const revision = await deleted('d/', ['1', '2', '3']);
  aroundNextTxn({ before: () => client.put('d/2', 'newer') });
  expect(await undelete('d/', revision)).toMatchObject({ code: 0, stdout: expect.stringContaining('skipped "d/2"') });
  expect(await textsUnder(client, 'd/')).toEqual({ 1: 'old', 2: 'newer', 3: 'old' });
});

it('skips a key that a client creates and deletes while earlier keys are put back', async () => {
  const revision = await deleted('e/', numbers(200));
  aroundNextTxn({ before: () => client.put('e/0199', 'newer').then(() => client.delete('e/0199')) });
  expect((await undelete('e/', revision)).stdout).toMatch(/^skipped "e\/0199".*\nRestored 199 keys/);
  expect(Object.keys(await textsUnder(client, 'e/'))).toEqual(numbers(199));
});

it('names a key that a client creates and deletes just before its own transaction, and fails', async () => {
  const revision = await deleted('f/', ['1', '2']);
  aroundNextTxn({ before: () => client.put('f/2', 'newer').then(() => client.delete('f/2')) });
  const { code, stderr } = await undelete('f/', revision);
  expect([code, stderr.match(/^Warning: "\S+" was put back/gm)]).toEqual([1, ['Warning: "f/2" was put back']]);
  expect(await textsUnder(client, 'f/')).toEqual({ 1: 'old', 2: 'old' });
});

it('continues after an interrupt, and revives no key that was consumed in between', async () => {
  const revision = await deleted('g/', numbers(200));
  const interrupt = new AbortController();
  aroundNextTxn({ after: () => interrupt.abort() });
  const first = await ctl(['undelete', 'g/', '--prefix', `--rev=${revision}`], { interrupted: interrupt.signal });
  expect(first).toMatchObject({ code: 5, stderr: expect.stringContaining('a repeat of this command continues') });
  const { deleted: consumed } = await client.delete({ prefix: 'g/' });
  expect(consumed).toBeGreaterThan(0);
  expect((await undelete('g/', revision)).stdout).toContain(`Restored ${200 - consumed} keys`);
  expect(Object.keys(await textsUnder(client, 'g/'))).toEqual(numbers(200).slice(consumed));
});

it('tells the keys that an earlier run has put back from those that a client has changed since', async () => {
  await client.put('m/empty', '');
  const revision = await deleted('m/', ['changed', 'same']);
  await undelete('m/', revision);
  await client.put('m/changed', 'newer');
  expect((await undelete('m/', revision)).stdout.split('\n')).toEqual([
    'skipped "m/changed": it was written again after its delete',
    `Restored 0 keys of revision ${revision} from the history, and skipped 1; 2 are back already`,
    '',
  ]);
});

it('says what to change if --prefix is missing, or the revision is that of the delete', async () => {
  const revision = await deleted('n/', ['1']);
  const stdout = expect.stringMatching(/has no such key. Name a moment before the delete, and add --prefix/);
  expect(await ctl(['undelete', 'n/', `--rev=${revision}`])).toMatchObject({ stdout });
  expect(await undelete('n/', revision + 1)).toMatchObject({ stdout });
});

it('does not retry a transaction whose outcome is unknown', async () => {
  const revision = await deleted('h/', ['1']);
  const loseAnswer = async (): Promise<void> => {
    await client.delete('h/1');
    throw new ClientError('UNAVAILABLE', 'the connection was lost', { outcome: 'unknown' });
  };
  aroundNextTxn({ after: loseAnswer });
  expect(await undelete('h/', revision)).toMatchObject({ code: 1 });
  expect(await undelete('h/', revision)).toMatchObject({ code: 0 });
  expect(await textsUnder(client, 'h/')).toEqual({});
});

it('shows its progress', async () => {
  const revision = await deleted('i/', ['1']);
  const shown = Promise.withResolvers<void>();
  aroundNextTxn({ before: () => shown.promise });
  const onStderr = (text: string) => text.includes('Restoring: 0 of 1 key\n') && shown.resolve();
  expect(await ctl(['undelete', 'i/1', `--rev=${revision}`], { onStderr })).toMatchObject({ code: 0 });
});

it("fits its transactions to the server's limits, and goes on after a key that does not fit", async () => {
  const long = `j/${'k'.repeat(60_000)}`;
  await client.put(long, 'old');
  for (const name of ['a', 'b', 'z']) await client.put(`j/${name}`, name.repeat(60_000));
  const { code, stdout } = await undelete('j/', await deleted('j/', []));
  expect([code, stdout.replace(long, 'long').split('\n')[0]]).toEqual([
    1,
    'skipped "long": it is too large for a transaction',
  ]);
  expect(Object.keys(await textsUnder(client, 'j/'))).toEqual(['a', 'b', 'z']);
});

it.each([
  ['k', 128, 'needs --rev or --to-time'],
  ['--rev=1', 128, 'needs one argument as key'],
  [' --rev=1', 128, 'the key is empty'],
  ['k --rev=0', 128, 'at least 1'],
  ['k --rev=1 --to-time=2020-01-01T00:00Z', 128, 'not both'],
  ['k --to-time=2999-01-01T00:00Z', 128, 'is in the future'],
  ['k --rev=1 -w fields', 4, 'undelete prints simple, table or json'],
  ['k --rev=999999', 1, 'the cluster is at revision'],
  ['k --to-time=2020-01-01T00:00Z', 1, 'makes no backups; give --rev'],
])('refuses "%s"', async (words, code, text) => {
  expect(await ctl(['undelete', ...words.split(' ')])).toEqual({
    code,
    stdout: '',
    stderr: expect.stringContaining(text),
  });
});

it('refuses a compacted revision if there are no backups', async () => {
  const revision = await deleted('l/', ['1']);
  await client.compact(revision + 1);
  expect((await undelete('l/', revision)).stderr).toContain(`${revision} is compacted: this cluster makes no backups`);
});

it("needs only the user's permissions on the keys", async () => {
  await putAll(client, 'other/', ['1']);
  await putAll(client, 'seen/', ['1']);
  const revision = await deleted('shop/', ['1']);
  await client.delete('seen/1');
  for (const words of [
    'user add root:secret',
    'user grant-role root root',
    'user add app:secret',
    'role add shop',
    'role grant-permission shop readwrite shop/ --prefix',
    'role grant-permission shop read seen/ --prefix',
    'user grant-role app shop',
    'auth enable',
  ]) {
    expect(await ctl(words.split(' '))).toMatchObject({ code: 0 });
  }
  expect((await undelete('shop/', revision, '--user=app:secret')).stdout).toContain('Restored 1 key');
  expect((await undelete('seen/', revision, '--user=app:secret')).stderr).toContain(
    'once this user may write the keys',
  );
  expect(await undelete('other/', revision, '--user=app:secret')).toEqual({
    code: 1,
    stdout: '',
    stderr: 'Error: etcdserver: permission denied\n',
  });
});
