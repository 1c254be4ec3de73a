import { expect, it, onTestFinished } from 'vitest';
import { ClientBase, type ClientPlatform } from '../src/client/client-base.js';
import { GuardScopes } from '../src/keyspace/guard-scopes.js';
import { openSocket } from '../src/node/socket.js';
import { FakeCluster } from './fake/fake-cluster.js';

const LIMIT = 64 * 1024;

class TestClient extends ClientBase {}

it('calls wait while a socket holds more than maxBufferedBytes, and are sent when it has drained', async () => {
  let bufferedBytes = 0;
  let onSent = (): void => {};
  const platform: ClientPlatform = {
    scopes: new GuardScopes(undefined),
    sha256: undefined,
    openSocket: (deps, options) => {
      const socket = openSocket(deps, options);
      const send = socket.send.bind(socket);
      socket.send = (frame, sent) => {
        onSent = sent;
        send(frame, sent);
      };
      return Object.defineProperty(socket, 'bufferedBytes', { get: () => bufferedBytes });
    },
  };
  const cluster = await FakeCluster.start(1);
  const client = new TestClient(platform, { endpoints: cluster.endpoints }, { maxBufferedBytes: LIMIT });
  onTestFinished(async () => {
    await client.close();
    await cluster.close();
  });

  bufferedBytes = LIMIT;
  await client.put('first', 'v');

  bufferedBytes = LIMIT + 1;
  const waiting = client.put('waiting', 'v');
  const expired = client.put('expired', 'v', { timeoutMs: 100 });
  await expect(expired).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED', outcome: 'not-applied' });

  bufferedBytes = 0;
  onSent();
  await waiting;
  expect((await client.get('expired')).kv).toBeUndefined();
});
