/** `--await-migration`, on every way to the data. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { LeaseService, MigrationService, WatchCreateRequest, WatchService } from '@understudy/protocol';
import { freePorts, waitUntil } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { capture } from '../capture.js';
import { ALL, bytes, put, range, sideOfTest } from './live-move.js';

const CLOSED = 'is migrating from etcd';

test('the flag of one member closes machines that lack it', { tags: ['slow'] }, async () => {
  const ours = await sideOfTest('understudy', { voters: 0 });
  const add = async (name: string, ...flags: string[]) => {
    const [client = '', peer = ''] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
    if (name === 'reader')
      await capture([...ours.flags('target'), 'member', 'add', name, '--reader', `--peer-urls=${peer}`]);
    const { process } = ours.cluster.addMachine(name, client, peer, flags);
    process.start();
    await process.answers(`${client}/readyz?exclude=non_learner`);
  };
  await add('n1', '--await-migration');
  // Only a cluster that is closed in its replicated state answers this.
  await waitUntil('the flag is replicated', () => ours.call(MigrationService.methods.keys));
  const join = `--join=${ours.first.peerUrl}`;
  await add('reader', join);
  await add('standby', join, '--role=standby-only');
  for (const machine of ours.members) {
    const { clientUrl, name } = machine;
    const grpc = await ours.at(machine);
    const { leaseGrant, leaseKeepAlive } = LeaseService.methods;
    const calls = [
      () => grpc.call(range, range.input.create({ ...ALL, serializable: true })),
      () => grpc.call(put, put.input.create({ key: bytes('k') })),
      () => grpc.call(leaseGrant, { id: 1n, ttl: 60 }),
      () => grpc.open(leaseKeepAlive, { id: 1n }).take(),
      () => grpc.open(WatchService.methods.watch, { createRequest: WatchCreateRequest.create(ALL) }).take(),
    ];
    for (const call of calls)
      await expect(call(), name).rejects.toThrow(/is migrating from etcd|not supported for learner/);
    const gateway = await fetch(`${clientUrl}/v3/kv/range`, { method: 'POST', body: '{"key":"aw=="}' });
    expect(await gateway.text(), name).toContain(CLOSED);
    expect((await capture([`--endpoints=${clientUrl}`, '--command-timeout=2s', 'get', 'k'])).stderr, name).toContain(
      CLOSED,
    );
  }
});

test('the flag closes an emptied directory, but not a restored one', { tags: ['slow'] }, async () => {
  const plain = await (await sideOfTest('understudy')).start();
  await plain.call(put, { key: bytes('k') });
  const file = join(plain.cluster.directory, 'snapshot');
  await capture([...plain.flags('target'), 'snapshot', 'save', file]);
  const ours = await sideOfTest('understudy', { flags: ['--await-migration'] });
  const { dataDir, peerUrl } = ours.first;
  const place = [
    '--name=n1',
    `--data-dir=${dataDir}`,
    `--initial-cluster=n1=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
  ];
  await capture(['snapshot', 'restore', file, ...place]);
  expect((await (await ours.start()).call(range, ALL)).count).toBe(1);
  await ours.kill();
  await rm(dataDir, { recursive: true });
  await expect((await ours.start()).call(range, ALL)).rejects.toThrow(CLOSED);
});
