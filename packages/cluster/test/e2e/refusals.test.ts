import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { recoverReplica } from '../../src/index.js';
import { type Machine, machines, PATIENCE, SECRET, startAll, Words } from '../machines.js';

const OTHER = { secret: 'another secret of the tests' };

it.each<[string, object]>([
  ['url', { url: 'localhost:7001' }],
  ['url', { url: 'http://0.0.0.0:7001' }],
  ['peers', { peers: [] }],
  ['peers', { peers: ['http://a:1/path'] }],
  ['secret', { secret: undefined }],
  ['secret', { secret: 'short' }],
  ['state', { state: new Words() }],
  ['state', { state: () => ({ apply: () => 1 }) }],
  ['state', { state: () => Object.assign(new Words(), { apply: async () => 1 }) }],
  ['policy', { policy: { activSize: 3 } }],
  ['electionTimeoutMs', { electionTimeoutMs: 10 }],
  ['tls', { url: 'https://127.0.0.1:7001' }],
  ['dir', { dir: 'a' }],
])('a bad %s is refused by name, and nothing stays open (%#)', async (name, options) => {
  const [a] = await machines(1);
  await expect(a.start(options)).rejects.toMatchObject({
    code: 'invalid-argument',
    message: expect.stringMatching(`^${name}: `),
  });
  await startAll([a]);
});

it('a port or a directory that is in use is refused', async () => {
  const [a, b] = await machines(1);
  await startAll([a]);
  await expect(b.start({ url: a.url })).rejects.toMatchObject({ code: 'in-use' });
  await expect(b.start({ directory: a.directory })).rejects.toMatchObject({ code: 'in-use' });
  expect(await a.add('one')).toBe(1);
});

it('no cluster is bootstrapped until every peer has answered, in whatever order they are listed', async () => {
  const [a, b, c, d] = await machines(4);
  await Promise.all([a.start(), b.start(), c.start({ peers: c.options.peers.toReversed() })]);
  await expect.poll(() => a.replica.status().waitsFor, PATIENCE).toContain(d.url);
  await expect(a.replica.propose(Buffer.from('early'), { timeoutMs: 2000 })).rejects.toMatchObject({
    code: 'unavailable',
    outcome: 'not-applied',
  });
  await startAll([d], { peers: d.options.peers.toReversed() });
  await c.becomes('voter');
  expect(await d.add('one')).toBe(1);
});

it('machines whose lists have different initial members wait until that is corrected', async () => {
  const [a, b, c, d] = await machines(4);
  const shorter = { peers: [b.url, c.url, d.url] };
  await Promise.all([a.start(), b.start(shorter), c.start(), d.start(shorter)]);
  for (const { log } of [a, b])
    await expect.poll(() => log.join(), PATIENCE).toContain('the same peers and activeSize');
  expect([a, b, c, d].map(({ replica }) => replica.status().role)).toEqual([null, null, null, null]);
  await b.replica.stop();
  await startAll([b]);
  await d.becomes('standby');
});

it('a wrong secret keeps out a new machine, a standby and a member, and each says so', async () => {
  const [a, b, c, d] = await machines(3);
  await startAll([a, b, c], { policy: {} });
  await expect(d.start(OTHER)).rejects.toMatchObject({ code: 'wrong-secret' });
  await startAll([d], { secret: `${SECRET}\r\n` });
  for (const machine of [d, c]) {
    await machine.replica.stop();
    await machine.start(OTHER);
    await expect.poll(() => machine.replica.status().waitsFor, PATIENCE).toMatch(/secret/);
    await expect(machine.replica.propose(Buffer.from('no'), { timeoutMs: 300 })).rejects.toMatchObject({
      outcome: 'not-applied',
    });
  }
  expect(await a.words()).toEqual([]);
});

it('a bad call changes nothing, and the error of a query reaches its caller', async () => {
  const [a] = await machines(1);
  await startAll([a]);
  const { replica } = a;
  await expect(replica.propose('text' as never)).rejects.toMatchObject({ code: 'invalid-argument' });
  await expect(replica.propose(new Uint8Array(3e6))).rejects.toMatchObject({ code: 'too-large' });
  await expect(replica.propose(Buffer.from('a'), { signal: AbortSignal.abort() })).rejects.toMatchObject({
    code: 'aborted',
    outcome: 'not-applied',
  });
  await expect(replica.read(() => JSON.parse('{'))).rejects.toBeInstanceOf(SyntaxError);
  expect(await a.add('')).toBe(1);
  await replica.stop();
  await expect(a.add('late')).rejects.toMatchObject({ code: 'stopped', outcome: 'not-applied' });
});

it('a change of the policy is checked together with the settings that stay', async () => {
  const [a] = await machines(1);
  await startAll([a]);
  const hour = 3_600_000;
  for (const settings of [{ failoverAfterMs: hour }, { activeSize: -1 }, { pause: true }, {}])
    await expect(a.replica.setPolicy(settings)).rejects.toMatchObject({ code: 'invalid-argument' });
  await a.replica.setPolicy({ removeDelayMs: 2 * hour });
  await a.replica.setPolicy({ failoverAfterMs: hour });
});

it('a throw in apply ends the replica, and its half-made change is not stored', async () => {
  const [a] = await machines(1);
  class Faulty extends Words {
    override apply(): number {
      this.list.push('half');
      throw new Error('a bug');
    }
  }
  await startAll([a], { state: () => new Faulty() });
  const ended = expect(a.replica.ended).rejects.toMatchObject({
    code: 'failed',
    message: expect.stringContaining('a bug'),
  });
  await expect(a.add('one')).rejects.toMatchObject({ code: 'failed', outcome: 'unknown' });
  await ended;
  expect(a.replica.status()).toMatchObject({ role: null, isLeader: false });
  await startAll([a]);
  expect(await a.words()).toEqual(['one']);
});

async function damageState(machine: Machine): Promise<void> {
  await machine.fill();
  await machine.replica.stop();
  const file = join(machine.directory, 'member/state/data/memory');
  await writeFile(file, (await readFile(file, 'latin1')).replace('filler', 'filter'), 'latin1');
}

it('a damaged state is fetched from a peer', async () => {
  const [a, b, c] = await machines(3);
  await startAll([a, b, c], { policy: {} });
  await damageState(c);
  await startAll([c]);
  expect(await c.words()).toEqual(await a.words());
});

it('the damaged state of an only member is refused, and not served as an empty one', async () => {
  const [a] = await machines(1);
  await startAll([a]);
  await damageState(a);
  await expect(a.start()).rejects.toMatchObject({ code: 'unusable-directory' });
  await expect(recoverReplica(a.options)).rejects.toMatchObject({ code: 'unusable-directory' });
});
