import dns from 'node:dns';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Client } from '../src/index.js';
import { FakeCluster } from './fake/fake-cluster.js';
import { scripted } from './fake/scripted-etcd.js';

function resolveTo(...addresses: string[]): void {
  const found = addresses.map((address) => ({ address, family: 4 }));
  const lookup = (_host: string, _options: object, done: (...args: unknown[]) => void) =>
    setImmediate(done, null, found);
  const spy = vi.spyOn(dns, 'lookup').mockImplementation(lookup as never);
  onTestFinished(() => spy.mockRestore());
}

describe.runIf(process.platform === 'linux')('a name with several addresses', () => {
  it.each(['understudy', 'etcd'])('reaches %s although the first address hangs', async (kind) => {
    await using cluster = await FakeCluster.start();
    const { endpoints } = kind === 'etcd' ? (await scripted({})).client : cluster;
    const port = Number(endpoints[0]?.split(':')[1]);
    const frozen = createServer((socket) => socket.on('error', () => {}).resume());
    await once(frozen.listen(port, '127.0.0.2'), 'listening');
    onTestFinished(() => void frozen.close());
    resolveTo('127.0.0.2', '127.0.0.1');
    await using client = new Client(
      { endpoints: [`store.invalid:${port}`] },
      { dialTimeoutMs: 1000, timeoutMs: 30_000 },
    );
    await client.get('k');
    expect(client.serverKind).toBe(kind);
  });

  it('names each address that has refused', async () => {
    resolveTo('127.0.0.2', '127.0.0.1');
    await using client = new Client({ endpoints: ['store.invalid:1'] });
    client.get('k').catch(() => {});
    const [, { message }] = await once(client.connections, 'failed');
    expect(message).toMatch(/127.0.0.2:1; .*127.0.0.1:1/);
  });
});
