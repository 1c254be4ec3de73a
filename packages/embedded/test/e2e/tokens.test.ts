import { mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { Client, ClientError, type Keyspace } from '@understudy/client';
import { copyLiveDirectory, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Tokens } from '../../src/coordination/tokens.js';
import { type Cluster, ClusterError, type JoinOptions, join } from '../../src/index.js';
import { MemberLink } from '../../src/link/member-link.js';
import { recordingLogger } from './observations.js';

async function start(options: Partial<JoinOptions> = {}): Promise<Cluster> {
  const cluster = await join({ ...options, peers: 'alone' });
  onTestFinished(() => cluster.leave());
  await cluster.whenReady();
  return cluster;
}

const tokenOf = (cluster: Cluster): Promise<number> => cluster.lock('a', ({ token }) => token, { ttlSeconds: 120 });

async function restartMember(cluster: Cluster): Promise<void> {
  const pid = cluster.status().pid as number;
  process.kill(pid, 'SIGKILL');
  await waitUntil('another member is ready', () => cluster.ready && cluster.status().pid !== pid);
}

it('tokens rise after a restore from a backup of a running member', async () => {
  const root = await mkdtemp(`${tmpdir()}/tokens-`);
  onTestFinished(() => rm(root, { recursive: true }));
  const first = await start({ dir: `${root}/data` });
  let last = await tokenOf(first);
  copyLiveDirectory(`${root}/data`, `${root}/backup`, first.status().pid as number);
  for (let n = 0; n < 10; n += 1) last = await tokenOf(first);
  await first.leave();
  expect(await tokenOf(await start({ dir: `${root}/backup` }))).toBeGreaterThan(last);
});

it.each([
  ['its own, from a fast clock', 1e12],
  ['those of a copy that is gone', undefined],
])('a copy that returns to an older cluster raises all tokens there above %s', async (_, ownRevision) => {
  const [older, newer] = await Promise.all([start(), start()]);
  const terms: number[] = [];
  older.lead('chief', ({ token }) => terms.push(token), { ttlSeconds: 120 });
  await waitUntil('the older cluster has a leader', () => terms.length === 1);
  await using client = new Client({ endpoints: older.client.endpoints }, { timeoutMs: 60_000 });
  const left = new AbortController();
  onTestFinished(() => left.abort());
  const tokens = new Tokens({
    keys: client.namespace('embedded/'),
    logger: recordingLogger(),
    timeoutMs: 60_000,
    draining: left.signal,
    leaving: left.signal,
    track: (work) => work,
    explain: (what, error) => new ClusterError('unavailable', what, error),
  });
  const moveTo = (cluster: Cluster): Promise<void> => {
    client.setEndpoints(cluster.client.endpoints);
    return tokens.settle();
  };
  await tokens.settle();
  await moveTo(newer);
  const highest = ownRevision === undefined ? await tokenOf(newer) : tokens.issue(await tokens.epoch(), ownRevision)!;
  expect(await tokenOf(older)).toBeLessThan(highest);

  await moveTo(older);
  const { kv: floor } = await older.client.get('embedded/tokens/values/token-floor');
  expect(floor?.json() ?? 0).toBeGreaterThanOrEqual(highest);
  await waitUntil('the leader begins again', () => terms.length > 1);
  expect(Math.min(terms[1]!, await tokenOf(older))).toBeGreaterThan(highest);
});

it('a copy that has changed its cluster is ready only once the tokens are raised', async () => {
  const started = vi.spyOn(MemberLink.prototype, 'start');
  onTestFinished(() => started.mockRestore());
  const cluster = await start();
  const event = {
    cause: 'clusters-met',
    lost: 'everything',
    clusterId: 'a',
    formerClusterId: 'b',
    message: '',
  } as const;
  (started.mock.contexts[0] as MemberLink).emit('generation', event);
  expect(cluster.ready).toBe(false);
  await cluster.whenReady();
  expect((await cluster.client.get('embedded/epoch')).kv).toBeDefined();
});

it('the epoch rises in a new term, also while the app holds a lease of its own', async () => {
  const cluster = await start();
  const { id: lease } = await cluster.client.lease.grant(120);
  await tokenOf(cluster);
  await (await cluster.client.lock('embedded/locks/b', { lease })).release();
  const clock = Date.now() * 1000;
  await restartMember(cluster);
  expect(await tokenOf(cluster)).toBeGreaterThan(clock);
});

it('values, leaders and tokens continue when the member comes back without its data', async () => {
  const root = await mkdtemp(`${tmpdir()}/tokens-`);
  onTestFinished(() => rm(root, { recursive: true }));
  const dir = `${root}/data`;
  const cluster = await start({ dir });
  const terms: number[] = [];
  cluster.lead('chief', ({ token }) => terms.push(token), { ttlSeconds: 120 });
  const value = await cluster.value('count', 0);
  for (let n = 1; n <= 20; n += 1) await value.set(n);
  const before = await tokenOf(cluster);
  process.kill(cluster.status().pid as number, 'SIGSTOP');
  await rename(`${dir}/member`, `${root}/lost`);
  await restartMember(cluster);
  await waitUntil('the value is read again, and a new term begins', () => value.current === 0 && terms.length === 2);
  expect(await value.update((count) => count + 1)).toBe(1);
  expect(Math.min(terms[1]!, await tokenOf(cluster))).toBeGreaterThan(before);
});

it('a request that arrives after its repetition was released takes no lock', async () => {
  const cluster = await start();
  await tokenOf(cluster);
  const keys = cluster.client.namespace('embedded/');
  const broken = new ClientError('UNAVAILABLE', 'the connection broke', { outcome: 'unknown', retryable: true });
  const txn = vi.spyOn(Object.getPrototypeOf(keys) as Keyspace, 'txn').mockRejectedValueOnce(broken);
  onTestFinished(() => txn.mockRestore());
  await tokenOf(cluster);
  await expect(keys.txn(txn.mock.calls[0]![0])).rejects.toMatchObject({ code: 'NOT_FOUND' });
});
