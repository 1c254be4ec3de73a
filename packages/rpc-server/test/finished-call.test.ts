import { once } from 'node:events';
import { connect } from 'node:http2';
import { type AddressInfo, createServer } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { AuthenticateRequest, AuthenticateResponse, encodeGrpcMessage } from '@understudy/protocol';
import { expect, it, onTestFinished } from 'vitest';
import { GrpcServer } from '../src/grpc/grpc-server.js';

it('an open connection keeps nothing of a finished call, which may hold a password', async () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const calls: WeakRef<object>[] = [];
  const target = {
    async unary(_method: unknown, _request: unknown, call: object) {
      calls.push(new WeakRef(call));
      return AuthenticateResponse.create();
    },
  };
  const grpc = new GrpcServer({ target, logger: console } as never, {
    maxRequestBytes: 1024,
    maxConcurrentStreams: 10,
    keepAliveMinTimeMs: 0,
    keepAliveIntervalMs: 60_000,
    keepAliveTimeoutMs: 60_000,
  });
  const listener = createServer((socket) => grpc.accept(socket)).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const client = connect(`http://127.0.0.1:${(listener.address() as AddressInfo).port}`);
  onTestFinished(() => {
    client.destroy();
    grpc.close();
    listener.close();
  });

  const headers = { ':method': 'POST', ':path': '/etcdserverpb.Auth/Authenticate', 'content-type': 'application/grpc' };
  const login = AuthenticateRequest.create({ name: 'root', password: 'secret' });
  const stream = client.request(headers).end(encodeGrpcMessage(AuthenticateRequest, login));
  await once(stream.resume(), 'close');
  await setImmediate();
  collect();
  expect(calls.map((call) => call.deref() === undefined)).toEqual([true]);
});
