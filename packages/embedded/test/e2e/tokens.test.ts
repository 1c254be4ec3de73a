import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { ClientError, type Keyspace } from '@understudy/client';
import { waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished, vi } from 'vitest';
import { type Cluster, type JoinOptions, join } from '../../src/index.js';

async function start(options: Partial<JoinOptions> = {}): Promise<Cluster> {
  const cluster = await join({ ...options, peers: 'alone' });
  onTestFinished(() => cluster.leave());
  await cluster.whenReady();
  return cluster;
}

const tokenOf = (cluster: Cluster): Promise<number> => cluster.lock('a', ({ token }) => token, { ttlSeconds: 120 });

it('tokens rise after a restore from a backup of a running member', async () => {
  const root = await mkdtemp(`${tmpdir()}/tokens-`);
  onTestFinished(() => rm(root, { recursive: true }));
  const first = await start({ dir: `${root}/data` });
  let last = await tokenOf(first);
  await cp(`${root}/data`, `${root}/backup`, {
    recursive: true,
    filter: (path) => !/lock|ballast/i.test(path.slice(root.length)),
  });
  for (let n = 0; n < 10; n += 1) last = await tokenOf(first);
  await first.leave();
  expect(await tokenOf(await start({ dir: `${root}/backup` }))).toBeGreaterThan(last);
});

it('a new term gets a new epoch, which waits for the leases of older copies', async () => {
  const lines: string[] = [];
  const keep = (_: object, text: string): void => void lines.push(text);
  const cluster = await start({ logger: { info: keep, warn: keep, error: keep } });
  const older = await cluster.client.lease.grant(120);
  await tokenOf(cluster);
  const pid = cluster.status().pid as number;
  const killedAt = Date.now();
  process.kill(pid, 'SIGKILL');
  await waitUntil('another member is ready', () => cluster.ready && cluster.status().pid !== pid);
  const token = tokenOf(cluster);
  await waitUntil('the lock waits', () => lines.some((line) => line.includes('older release')));
  expect(await Promise.race([token, cluster.client.lease.revoke(older.id).then(() => 'revoked')])).toBe('revoked');
  expect(await token).toBeGreaterThan(killedAt * 1000);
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
