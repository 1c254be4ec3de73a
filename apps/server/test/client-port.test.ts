import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { ClientPort, HostGuard, HttpRoutes } from '@understudy/rpc-server';
import { freePorts, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';
import { FrameType, frame, PREFACE } from '../../../packages/rpc-server/test/http2-peer.js';
import { VERSION_REPORT } from '../src/version.js';
import { base64, jsonCall } from './json-call.js';
import { type LoneServer, startLoneServer } from './lone-server.js';

let lone: LoneServer;
let url: string;

beforeAll(async () => {
  lone = await startLoneServer(['--cors=https://app.example']);
  url = lone.clientUrl;
});
afterAll(() => lone.end());

/** A raw connection, and everything that was received on it. */
function dial(target: string): { socket: Socket; received: () => string; closed: Promise<void> } {
  const { hostname, port } = new URL(target);
  let text = '';
  const socket = connect(Number(port), hostname);
  socket.setEncoding('latin1');
  socket.on('data', (chunk: string) => {
    text += chunk;
  });
  socket.on('error', () => undefined);
  const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()));
  return { socket, received: () => text, closed };
}

async function revision(): Promise<unknown> {
  const { body } = await jsonCall(url, '/v3/kv/range', { key: base64('any') });
  return (body['header'] as Record<string, unknown>)['revision'];
}

/** The lines of a stream, as they come. */
async function* lines(body: ReadableStream<Uint8Array>): AsyncGenerator<Record<string, unknown>> {
  let rest = '';
  for await (const chunk of body) {
    const parts = (rest + Buffer.from(chunk).toString()).split('\n');
    rest = parts.pop() as string;
    for (const part of parts) yield JSON.parse(part) as Record<string, unknown>;
  }
}

const watchCount = async (): Promise<number> => {
  const text = await (await fetch(`${url}/metrics`)).text();
  return Number(/^etcd_debugging_mvcc_watcher_total (\d+)/m.exec(text)?.[1]);
};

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

describe('connections of the client port', () => {
  it('a request that is sent byte by byte is served, and so are many on one connection', async () => {
    const { socket, received, closed } = dial(url);
    socket.setNoDelay(true);
    for (const byte of 'GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n') {
      socket.write(byte);
      await new Promise((resolve) => setImmediate(resolve));
    }
    await waitUntil('the first answer', () => received().includes('etcdserver'));
    const body = JSON.stringify({ key: base64('pipelined') });
    const post = `POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
    socket.write(post.repeat(20));
    await waitUntil('twenty answers', () => received().match(/"raft_term"/g)?.length === 20);
    socket.end();
    await closed;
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

  it('headers that are too large get 431', async () => {
    const { socket, received, closed } = dial(url);
    socket.write(`GET /version HTTP/1.1\r\nHost: localhost\r\nX-Large: ${'x'.repeat(64 * 1024)}\r\n\r\n`);
    await closed;
    expect(received()).toMatch(/^HTTP\/1.1 431 /);
  });

  it('a request that offers an upgrade to HTTP/2 is served over HTTP/1.1, with its body, and so is the next one', async () => {
    const { socket, received, closed } = dial(url);
    const offer = 'Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABkAAQAAP__\r\n';
    const body = JSON.stringify({ key: base64('upgrade') });
    const head = `POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\n${offer}Content-Length: ${body.length}\r\n\r\n`;
    socket.write(head + body.slice(0, 5));
    await new Promise((resolve) => setImmediate(resolve));
    socket.write(body.slice(5));
    await waitUntil('the first answer', () => received().includes('"raft_term"'));
    socket.write(`GET /version HTTP/1.1\r\nHost: localhost\r\n${offer}\r\n`);
    await waitUntil('the second answer', () => received().includes('etcdserver'));
    expect(received().match(/HTTP\/1.1 200 OK/g)).toHaveLength(2);
    socket.end();
    await closed;
  });

  it('another protocol is closed without an answer, and an unknown method gets 400', async () => {
    const other = dial(url);
    other.socket.write('SOME OTHER PROTOCOL\r\n\r\n');
    await other.closed;
    expect(other.received()).toBe('');
    const odd = dial(url);
    odd.socket.write('FETCH /version HTTP/1.1\r\nHost: localhost\r\n\r\n');
    await odd.closed;
    expect(odd.received()).toMatch(/^HTTP\/1.1 400 /);
  });

  it('a request without a Host is refused, except over HTTP/1.0, which has none', async () => {
    const modern = dial(url);
    modern.socket.write('GET /version HTTP/1.1\r\n\r\n');
    await modern.closed;
    expect(modern.received()).toMatch(/^HTTP\/1.1 400 /);
    const old = dial(url);
    old.socket.write('GET /version HTTP/1.0\r\n\r\n');
    await old.closed;
    expect(old.received()).toMatch(/^HTTP\/1.1 200 /);
  });

  it('a refused upgrade closes the connection, even if the client does not', async () => {
    const { socket, received, closed } = dial(url);
    socket.write(
      'GET / HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n',
    );
    await closed;
    expect(received()).toContain('understudy.v1');
  });

  it('probes accept only GET and HEAD, and /health has the same body as in etcd if the member is healthy', async () => {
    expect(await (await fetch(`${url}/health`)).text()).toBe('{"health":"true"}');
    for (const path of ['/health', '/livez', '/readyz', '/version', '/metrics']) {
      const posted = await fetch(`${url}${path}`, { method: 'POST', body: 'x' });
      expect([path, posted.status, posted.headers.get('allow')]).toEqual([path, 405, 'GET, HEAD']);
    }
  });

  it('probes answer HEAD, and a preflight of a listed origin is allowed', async () => {
    expect((await fetch(`${url}/livez`, { method: 'HEAD' })).status).toBe(200);
    const preflight = await fetch(`${url}/v3/kv/put`, {
      method: 'OPTIONS',
      headers: { origin: 'https://app.example', 'access-control-request-method': 'POST' },
    });
    expect(preflight.status).toBe(204);
    expect(preflight.headers.get('access-control-allow-origin')).toBe('https://app.example');
    const foreign = await fetch(`${url}/v3/kv/put`, { method: 'OPTIONS', headers: { origin: 'https://evil.example' } });
    expect(foreign.status).toBe(403);
    expect(foreign.headers.get('access-control-allow-origin')).toBeNull();
  });
});

describe('bad JSON changes nothing', () => {
  const key = base64('bad');
  const nested = (depth: number): string => `${'{"success":[{"request_txn":'.repeat(depth)}{}${'}]}'.repeat(depth)}`;
  const bodies: readonly [string, string, string, RegExp][] = [
    ['nested beyond the limit', '/v3/kv/txn', nested(200), /nested deeper than/],
    ['nested until a stack would end', '/v3/kv/txn', nested(20_000), /nested deeper than/],
    ['an array of arrays without end', '/v3/kv/put', '['.repeat(200_000), /nested deeper than/],
    ['a key of another prototype', '/v3/kv/put', `{"__proto__":{"key":"${key}"}}`, /key is not provided/],
    ['a negative limit of a kind that has none', '/v3/lease/grant', '{"TTL":"-9223372036854775809"}', /TTL/],
    ['a fraction', '/v3/kv/range', `{"key":"${key}","limit":1.5}`, /not a whole number/],
    ['a list in place of an object', '/v3/kv/put', '[]', /an object is needed/],
    ['base64 of another alphabet', '/v3/kv/put', '{"key":"_-8="}', /base64/],
  ];
  it.each(bodies)('%s', async (_what, path, body, text) => {
    const before = await revision();
    const answer = await jsonCall(url, path, body);
    expect(answer).toMatchObject({ status: 400, body: { error: expect.stringMatching(text) } });
    expect(await revision()).toBe(before);
  });

  it('a negative limit means no limit, as in etcd', async () => {
    expect(await jsonCall(url, '/v3/kv/range', { key: base64('any'), limit: '-1' })).toMatchObject({ status: 200 });
  });

  it('a body over the limit is refused before all of it has arrived, and the connection is closed', async () => {
    const { socket, received, closed } = dial(url);
    socket.write('POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100000000\r\n\r\n');
    socket.write('x'.repeat(4 * 1024 * 1024));
    await waitUntil('the refusal', () => received().includes('request is too large'));
    await closed;
    expect(received()).toMatch(/^HTTP\/1.1 400 /);
  });
});

describe('a JSON stream over WebSocket', () => {
  it('serves a watch at the path of the gateway, one object per message, and bad JSON ends it with an error', async () => {
    const socket = new WebSocket(`${url.replace('http', 'ws')}/v3/watch`);
    const received: { result?: { created?: boolean; events?: { kv: { value: string } }[] }; error?: object }[] = [];
    socket.on('message', (data) => received.push(JSON.parse(String(data))));
    await once(socket, 'open');
    socket.send(JSON.stringify({ create_request: { key: base64('socket') } }));
    await waitUntil('the watch is there', () => received[0]?.result?.created === true);
    const value = base64('x'.repeat(90_000));
    await jsonCall(url, '/v3/kv/put', { key: base64('socket'), value });
    await waitUntil('the event', () => received[1]?.result?.events?.[0]?.kv.value === value);
    const closed = once(socket, 'close');
    socket.send('{');
    await closed;
    expect(received[2]?.error).toMatchObject({ grpc_code: 3 });
  });
});

describe('the headers of a JSON request', () => {
  const post = (path: string, body: object, headers: Record<string, string>): Promise<Response> =>
    fetch(`${url}${path}`, { method: 'POST', body: JSON.stringify(body), headers });
  const watch = { create_request: { key: base64('a') } };

  it('may limit the duration of a stream', async () => {
    const watching = await watchCount();
    const response = await post('/v3/watch', watch, { 'grpc-timeout': '100m' });
    const told = (await response.text()).trim().split('\n');
    expect(told.map((line) => JSON.parse(line))).toMatchObject([
      { result: { created: true } },
      { error: { grpc_code: 4, http_code: 504 } },
    ]);
    expect(await watchCount()).toBe(watching);
  });

  it('are refused if the timeout is invalid, for unary calls and for streams', async () => {
    for (const [path, body] of [['/v3/kv/range', { key: base64('a') }] as const, ['/v3/watch', watch] as const]) {
      const response = await post(path, body, { 'grpc-timeout': 'soon' });
      expect([response.status, await response.json()]).toEqual([
        400,
        { error: 'invalid grpc-timeout: soon', message: 'invalid grpc-timeout: soon', code: 3 },
      ]);
    }
  });
});

describe('streams over JSON', () => {
  it('a watch goes on after its request has ended, and ends when its client disconnects', async () => {
    const watching = await watchCount();
    const abort = new AbortController();
    const response = await fetch(`${url}/v3/watch`, {
      method: 'POST',
      body: JSON.stringify({ create_request: { key: base64('watched') } }),
      signal: abort.signal,
    });
    const stream = lines(response.body as ReadableStream<Uint8Array>);
    expect((await stream.next()).value).toMatchObject({ result: { created: true } });
    expect(await watchCount()).toBe(watching + 1);
    await jsonCall(url, '/v3/kv/put', { key: base64('watched'), value: base64('1') });
    expect((await stream.next()).value).toMatchObject({
      result: { events: [{ kv: { key: base64('watched'), value: base64('1') } }] },
    });
    abort.abort();
    await waitUntil('the watch is gone', async () => (await watchCount()) === watching);
  });

  it('a bad line ends the stream with an error of its own, and what follows it is not read', async () => {
    const watching = await watchCount();
    const good = JSON.stringify({ create_request: { key: base64('a') } });
    const first = await fetch(`${url}/v3/watch`, { method: 'POST', body: `{bad\n${good}\n` });
    expect(first.status).toBe(400);
    expect(await first.json()).toMatchObject({ error: expect.stringContaining('not JSON') });
    const later = await fetch(`${url}/v3/watch`, { method: 'POST', body: `${good}\n{bad\n${good}\n` });
    const told = (await later.text()).trim().split('\n');
    expect(told.map((line) => Object.keys(JSON.parse(line) as object)[0])).toEqual(['result', 'error']);
    await waitUntil('no watch is left', async () => (await watchCount()) === watching);
  });

  it('a keep-alive gets its answers and ends', async () => {
    const { body } = await jsonCall(url, '/v3/lease/grant', { TTL: '60' });
    const line = JSON.stringify({ ID: body['ID'] });
    const response = await fetch(`${url}/v3/lease/keepalive`, { method: 'POST', body: `${line}\n${line}` });
    const answers = (await response.text()).trim().split('\n');
    expect(answers.map((answer) => JSON.parse(answer))).toMatchObject([
      { result: { ID: body['ID'], TTL: '60' } },
      { result: { ID: body['ID'], TTL: '60' } },
    ]);
  });
});
