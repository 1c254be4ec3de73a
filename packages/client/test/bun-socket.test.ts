import { expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';
import { ClientBase } from '../src/client/client-base.js';
import { GuardScopes } from '../src/keyspace/guard-scopes.js';
import { openSocket } from '../src/node/socket.js';
import { FakeCluster } from './fake/fake-cluster.js';

class TestClient extends ClientBase {}

it('a WebSocket that hides its TCP socket, as in Bun, leaves it to the connection to count bytes', async () => {
  const { on } = WebSocket.prototype;
  const spy = vi.spyOn(WebSocket.prototype, 'on').mockImplementation(function (this: WebSocket, event, listener) {
    return event === 'upgrade' ? this : on.call(this, event, listener);
  });
  const open = vi.fn(openSocket);
  const cluster = await FakeCluster.start(1);
  const platform = { sha256: undefined, openSocket: open, scopes: new GuardScopes(undefined) };
  const client = new TestClient(platform, { endpoints: cluster.endpoints }, {});
  onTestFinished(async () => {
    spy.mockRestore();
    await client.close();
    await cluster.close();
  });

  await client.put('key', 'value');
  expect(open.mock.results[0]?.value).toMatchObject({ isOpen: true, bytesRead: undefined });
});
