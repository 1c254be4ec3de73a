/** The client port before it has a member or a standby behind it. `ways/` has the tests of a port that serves. */
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { ClientPort, HostGuard, HttpRoutes } from '@understudy/rpc-server';
import { freePorts } from '@understudy/testbed';
import { expect, it, onTestFinished, vi } from 'vitest';
import { FrameType, frame, PREFACE } from '../../../../packages/rpc-server/test/http2-peer.js';
import { VERSION_REPORT } from '../../src/version.js';
import { jsonCall } from '../json-call.js';
import { record } from '../recorded-socket.js';

const dial = (url: string) => record(connect(Number(new URL(url).port), '127.0.0.1'));

it('a port without a member answers a call of the JSON gateway with a JSON error', async () => {
  const port = new ClientPort(VERSION_REPORT);
  onTestFinished(() => port.close());
  const waiting = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  await port.listen([waiting], [], new HostGuard({ ownHosts: [], extraHosts: [], origins: [] }), null);
  expect(await jsonCall(waiting, '/v3/kv/range', {})).toMatchObject({
    status: 503,
    body: { code: 14, message: 'starting' },
  });
});

it('a gRPC client that connects during the start is served as soon as there is a member', async () => {
  const [port] = (await freePorts(1)) as [number];
  const none = (): void => undefined;
  const guard = new HostGuard({ ownHosts: [], extraHosts: [], origins: [] });
  const routes = new HttpRoutes({ guard, logger: { info: none, warn: none, error: none } }, {}, 1024);
  const clientPort = new ClientPort(VERSION_REPORT, undefined, routes);
  const target = `http://127.0.0.1:${port}`;
  await clientPort.listen([target], [], guard, null);
  // On a slow machine, the connection's time to wait could end first.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const early = dial(target);
  await once(early.socket, 'connect');
  early.socket.write(Buffer.concat([PREFACE, frame(FrameType.SETTINGS, 0, 0)]));
  const echoOnce = (socket: Duplex): void => void socket.once('data', (bytes) => socket.end(bytes)).resume();
  // Answered, so the earlier connection has been read.
  expect((await fetch(`${target}/readyz`)).status).toBe(503);
  clientPort.open(
    { onRequest: none, onUpgrade: none, drain: none, close: none, onHttp2: echoOnce },
    { version: VERSION_REPORT, live: () => true, notReady: async () => null, metrics: () => Promise.reject() },
  );
  await early.closed;
  expect(early.received()).toContain('PRI * HTTP/2.0');
  await clientPort.close();
});

// gRPC clients count a connection as successful once they have received settings, and reconnect at once.
it('HTTP/2 is closed without an answer before there is a member, and when the server stops', async () => {
  const [port] = (await freePorts(1)) as [number];
  const clientPort = new ClientPort(VERSION_REPORT);
  const target = `http://127.0.0.1:${port}`;
  await clientPort.listen([target], [], new HostGuard({ ownHosts: [], extraHosts: [], origins: [] }), null);
  const preface = Buffer.concat([PREFACE, frame(FrameType.SETTINGS, 0, 0)]);
  const early = dial(target);
  early.socket.write(preface);
  await early.closed;
  const late = dial(target);
  // Answered, so the connection behind it was accepted before the port closes.
  expect((await fetch(`${target}/readyz`)).status).toBe(503);
  const served: unknown[] = [];
  const none = (): void => undefined;
  const backend = { onRequest: none, onUpgrade: none, drain: none, close: none, onHttp2: () => served.push('') };
  clientPort.open(backend, {
    version: VERSION_REPORT,
    live: () => true,
    notReady: async () => null,
    metrics: () => Promise.reject(),
  });
  clientPort.drain();
  late.socket.write(preface);
  await late.closed;
  expect([early.received(), late.received(), served]).toEqual(['', '', []]);
  await clientPort.close();
});

it('a client that sends nothing, or never ends its headers, is disconnected', async () => {
  const [port] = (await freePorts(1)) as [number];
  const clientPort = new ClientPort(VERSION_REPORT, { firstBytesMs: 100, headersMs: 100, checkMs: 50 });
  const target = `http://127.0.0.1:${port}`;
  await clientPort.listen([target], [], new HostGuard({ ownHosts: [], extraHosts: [], origins: [] }), null);
  const silent = dial(target);
  const slow = dial(target);
  slow.socket.write('GET /version HTTP/1.1\r\nHost: loc');
  const almostHttp2 = dial(target);
  almostHttp2.socket.write('PR');
  await Promise.all([silent.closed, slow.closed, almostHttp2.closed]);
  expect(slow.received()).toMatch(/^HTTP\/1.1 408 /);
  expect(silent.received() + almostHttp2.received()).toBe('');
  await clientPort.close();
});
