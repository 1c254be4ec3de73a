import { EventEmitter, once } from 'node:events';
import { expect, test, vi } from 'vitest';
import { listTimeline } from '../src/archive/archive.js';
import { BackupError, verifyBackups } from '../src/index.js';
import { newCluster } from './ledger.js';
import { newArchive, restored } from './member.js';

test('an idle cluster writes no log entry, overwrites nothing, and makes few requests', async () => {
  const [archive, cluster] = [await newArchive(), await newCluster()];
  const { events } = await cluster.backUp(archive, { intervalMs: 2 });
  const [{ index }, put, list] = [cluster, vi.spyOn(archive.store, 'put'), vi.spyOn(archive.store, 'list')];
  await vi.waitUntil(() => events.length > 120, 60_000);
  expect(cluster.index).toBe(index);
  expect(new Set(put.mock.calls.map(([name]) => name)).size).toBe(put.mock.calls.length);
  expect(put.mock.calls.length + list.mock.calls.length).toBeLessThan(events.length);
});

test('a compaction does not overtake the changes during a long first full backup', async () => {
  const [archive, cluster, gate] = [await newArchive(), await newCluster(), new EventEmitter()];
  const put = archive.store.put.bind(archive.store);
  archive.store.put = async (name, chunks, signal) => {
    if (name.includes('/full/') && gate.emit('reached')) await once(gate, 'open', { signal });
    await put(name, chunks);
  };
  const writer = cluster.maker(archive, { bufferBytes: 700_000 });
  writer.setDuty('make');
  await once(gate, 'reached');
  for (const key of ['a', 'b', 'c', 'd']) {
    const revision = cluster.put(key, key.repeat(300_000));
    cluster.apply((mvcc) => mvcc.compact(revision));
    await vi.waitUntil(
      async () => (await listTimeline(archive, 1, 'all')).some((each) => each.revision === revision),
      20_000,
    );
  }
  expect(await verifyBackups(archive)).toMatchObject({ newest: null, faults: [] });
  expect(writer.events).toEqual([]);
  gate.emit('open');
  await writer.changesNow();
  expect((await restored(archive, { revision: 3 })).keys).toBe(2);
});

test('a successor reports good backups while it still reads a full backup that the cluster knows', async () => {
  const [archive, cluster] = [await newArchive(), await newCluster()];
  await (await cluster.backUp(archive)).close();
  const get = archive.store.get.bind(archive.store);
  archive.store.get = async function* (name, signal) {
    if (name.includes('/full/')) await once(signal as AbortSignal, 'abort');
    yield* get(name, signal);
  };
  const revision = cluster.put('a', '');
  expect((await cluster.backUp(archive)).events.at(-1)).toMatchObject({ kind: 'safe', point: { revision } });
});

test.each(['unavailable', 'denied'] as const)('a retention that fails as %s is retried soon', async (code) => {
  const [archive, cluster] = [await newArchive(), await newCluster()];
  const writer = await cluster.backUp(archive, { intervalMs: 5, retentionMs: 1 });
  const remove = vi.spyOn(archive.store, 'delete').mockRejectedValue(new BackupError(code, 'refused'));
  while (writer.error === null) {
    cluster.put('a', '');
    await writer.fullNow();
  }
  // Each full backup starts one attempt, so any beyond those is a retry.
  const count = (kind: string): number => writer.events.filter((event) => event.kind === kind).length;
  await vi.waitUntil(() => count('failed') > count('full'), 20_000);
  remove.mockRestore();
  await vi.waitUntil(() => writer.error === null && count('pruned') > 0, 20_000);
});
