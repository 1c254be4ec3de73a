import { afterEach, expect, it, vi } from 'vitest';
import { Client, Mirror } from '../src/index.js';
import { eventually } from './eventually.js';
import { FakeCluster } from './fake/fake-cluster.js';

afterEach(() => void vi.useRealTimers());

it('a mirror of keys that seldom change can be checked after a compaction', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  await using cluster = await FakeCluster.start();
  await using other = await FakeCluster.start();
  // No connection counts as silent when the time jumps.
  await using source = new Client({ endpoints: cluster.endpoints }, { keepAliveMs: 3_600_000 });
  await using destination = new Client({ endpoints: other.endpoints }, { keepAliveMs: 3_600_000 });
  await source.put('quiet/a', '1');
  const stop = new AbortController();
  const mirror = new Mirror(source, destination, { prefix: 'quiet/', signal: stop.signal });
  const running = mirror.run();
  await eventually(() => cluster.member(0).countOf('Watch') === 1, 'the mirror follows');
  const { header } = await source.put('busy', '1');
  const watcher = source.watch('quiet/', {});
  await watcher.started;
  vi.advanceTimersByTime(30_000);
  await eventually(() => watcher.nextRevision > header.revision, 'the server has answered');
  await source.compact(header.revision);
  stop.abort();
  await running;
  expect(mirror.revision).toBe(header.revision);
  expect(await mirror.check()).toMatchObject({ keys: 1, differences: 0 });
});

it('an exact copy deletes only those keys under the destination prefix that the source lacks', async () => {
  await using cluster = await FakeCluster.start();
  await using client = new Client({ endpoints: cluster.endpoints });
  await client.put('from/kept', 'new');
  for (const key of ['to', 'to/kept', 'to/surplus', 'to0']) await client.put(key, 'old');
  const stop = new AbortController();
  const options = { prefix: 'from/', destinationPrefix: 'to/', signal: stop.signal, onProgress: () => stop.abort() };
  await new Mirror(client, client, { ...options, deleteExtraKeys: true }).run();
  expect((await client.getAll('to')).kvs.map((kv) => kv.text())).toEqual(['old', 'new', 'old']);
});
