import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, request, type Server } from 'node:http';
import {
  type ClientHttp2Session,
  connect as connectHttp2,
  createServer as createHttp2Server,
  type Http2Server,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import { type AddressInfo, connect, createServer as createTcpServer, type Socket } from 'node:net';
import { ClientPort, forwardingBackend, HostGuard } from '@understudy/rpc-server';
import { freePorts, waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { encodeFields, frame, PREFACE } from '../../../../packages/rpc-server/test/http2-peer.js';
import { PORT_OPTIONS } from '../../../../packages/rpc-server/test/ways.js';
import { VERSION_REPORT } from '../../src/version.js';
import { jsonCall } from '../json-call.js';

const PROBES = {
  version: VERSION_REPORT,
  live: () => true,
  notReady: async () => null,
  metrics: async () => ({ contentType: 'text/plain', text: '' }),
};

/** The interval of `dial-member.ts`. */
const LIFE_CHECK_MS = 5000;

const WITH_CREDENTIALS = [
  ['a login', '/v3/auth/authenticate', {}],
  ['a login at the path of etcd 3.3', '/v3beta/auth/authenticate?x=1', {}],
  ['a request with a token', '/v3/kv/put', { authorization: 'token' }],
  ['a request with a token as metadata', '/v3/kv/put', { 'grpc-metadata-token': 'token' }],
] as const;

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

/** A standby's client port, in front of these targets. */
async function standby(mode: 'auto' | 'redirect' | 'forward', targets: readonly string[]): Promise<string> {
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const guard = new HostGuard({ ownHosts: [], extraHosts: [], origins: [] });
  const doors = new ClientPort(VERSION_REPORT);
  await doors.listen([url], [], guard, null);
  const logger = { ...console, error: (fields: object) => expect.soft(fields).toBeUndefined() };
  const deps = { guard, logger, targets: () => targets.map((target) => new URL(target)) };
  doors.open(forwardingBackend(deps, { ...PORT_OPTIONS, mode }), PROBES);
  ends.push(() => doors.close());
  return url;
}

interface Heard {
  readonly method: string | undefined;
  readonly url: string | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** A fake member that records its requests. */
async function member(): Promise<{ url: string; received: Heard[] }> {
  const received: Heard[] = [];
  const server: Server = createServer(async (incoming, response) => {
    let body = '';
    for await (const chunk of incoming) body += chunk;
    received.push({ method: incoming.method, url: incoming.url, headers: incoming.headers, body });
    response.writeHead(418, { 'x-member': 'yes' }).end(`received ${body}`);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  ends.push(() => {
    server.closeAllConnections();
    server.close();
  });
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, received };
}

describe('the client port of a standby, over HTTP/1.1', () => {
  it('forwards a request unchanged, with the credentials of its user, if the mode is to forward', async () => {
    const { url, received } = await member();
    const standbyUrl = await standby('forward', [url]);
    const headers = { authorization: 'token-of-the-user', 'x-forwarded-for': '10.1.2.3', origin: standbyUrl };
    const response = await fetch(`${standbyUrl}/v3/kv/put?a=b`, { method: 'POST', body: '{"key":1}', headers });
    expect([response.status, await response.text(), response.headers.get('x-member')]).toEqual([
      418,
      'received {"key":1}',
      'yes',
    ]);
    expect(received).toMatchObject([{ method: 'POST', url: '/v3/kv/put?a=b', body: '{"key":1}' }]);
    expect(received[0]?.headers).toMatchObject({
      authorization: 'token-of-the-user',
      host: new URL(url).host,
      'understudy-forwarded': '1',
      'x-forwarded-for': '10.1.2.3, 127.0.0.1',
    });
    expect(received[0]?.headers.origin).toBeUndefined();
  });

  it.each(WITH_CREDENTIALS)('forwards %s, unless the mode is to redirect', async (_, path, headers) => {
    const { url } = await member();
    const statusIn = async (mode: 'auto' | 'redirect') =>
      (await fetch(`${await standby(mode, [url])}${path}`, { method: 'POST', headers, redirect: 'manual' })).status;
    expect([await statusIn('auto'), await statusIn('redirect')]).toEqual([418, 307]);
  });

  it('answers a JSON call with UNAVAILABLE if no member is known', async () => {
    const { status, body } = await jsonCall(await standby('auto', []), '/v3/kv/put', {});
    expect([status, body['code']]).toEqual([503, 14]);
  });

  it('forwards a request only once, even if two standbys take each other for the leader', async () => {
    const targets: string[] = [];
    const first = await standby('forward', targets);
    const second = await standby('forward', [first]);
    targets.push(second);
    const response = await fetch(`${first}/health`);
    expect([response.status, await response.text()]).toEqual([503, expect.stringContaining('forwarded once already')]);
  });

  it('answers 503 if the member is gone, or if none is known', async () => {
    const [port] = await freePorts(1);
    const gone = await standby('forward', [`http://127.0.0.1:${port}`]);
    expect((await fetch(`${gone}/health`)).status).toBe(503);
    for (const mode of ['auto', 'redirect', 'forward'] as const) {
      const response = await fetch(await standby(mode, []), { redirect: 'manual' });
      expect([response.status, response.headers.get('retry-after')]).toEqual([503, '1']);
    }
  });

  it('forwards to the next member if the first is gone, with the whole body', async () => {
    const { url, received } = await member();
    const [port] = await freePorts(1);
    const standbyUrl = await standby('forward', [`http://127.0.0.1:${port}`, url]);
    const response = await fetch(`${standbyUrl}/v3/kv/put`, { method: 'POST', body: '{"key":1}' });
    expect([response.status, await response.text()]).toEqual([418, 'received {"key":1}']);
    expect(received).toHaveLength(1);
  });

  it('redirects with path and query, also if the request line has a whole URL', async () => {
    const standbyUrl = await standby('auto', ['http://leader:2379']);
    const { host, port } = new URL(standbyUrl);
    for (const path of ['/a?b=c', `http://${host}/a?b=c`, '/', '//elsewhere/x']) {
      const ask = request({ host: '127.0.0.1', port, path, method: 'POST', headers: { host } });
      ask.end('body');
      const [response] = await once(ask, 'response');
      response.resume();
      const kept = path.startsWith('http') ? '/a?b=c' : path;
      expect([response.statusCode, response.headers.location]).toEqual([307, `http://leader:2379${kept}`]);
    }
  });

  it('refuses a web page of another origin, as a member does', async () => {
    const standbyUrl = await standby('auto', ['http://leader:2379']);
    const response = await fetch(`${standbyUrl}/v3/kv/range`, {
      redirect: 'manual',
      headers: { origin: 'http://evil' },
    });
    expect(response.status).toBe(403);
  });

  it('redirects the handshake of a WebSocket if the mode is to redirect', async () => {
    const standbyUrl = await standby('redirect', ['http://leader:2379']);
    const { port } = new URL(standbyUrl);
    const headers = { connection: 'Upgrade', upgrade: 'websocket' };
    const ask = request({ host: '127.0.0.1', port, path: '/rpc?x=1', headers });
    ask.end();
    const [response] = await once(ask, 'response');
    response.resume();
    expect([response.statusCode, response.headers.location]).toEqual([307, 'http://leader:2379/rpc?x=1']);
  });
});

describe('the client port of a standby, over HTTP/2', () => {
  /** A member that answers each message of a call by an echo, with the trailers of gRPC. */
  async function grpcMember(): Promise<{
    url: string;
    received: IncomingHttpHeaders[];
    sessions: Set<ServerHttp2Session>;
  }> {
    const received: IncomingHttpHeaders[] = [];
    const sessions = new Set<ServerHttp2Session>();
    const server: Http2Server = createHttp2Server();
    server.on('session', (opened) => {
      sessions.add(opened);
      opened.once('close', () => sessions.delete(opened));
    });
    server.on('stream', (stream: ServerHttp2Stream, headers) => {
      received.push(headers);
      stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '5', 'grpc-message': 'no such thing' }));
      stream.on('error', () => undefined);
      stream.pipe(stream);
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    ends.push(() => void server.close());
    return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, received, sessions };
  }

  function session(url: string): ClientHttp2Session {
    const opened = connectHttp2(url);
    opened.on('error', () => undefined);
    ends.push(() => opened.destroy());
    return opened;
  }

  const GRPC = {
    ':method': 'POST',
    ':path': '/etcdserverpb.KV/Put',
    'content-type': 'application/grpc',
    te: 'trailers',
  };

  /** Sends `body` and gathers the answer. */
  async function ask(
    url: string,
    headers: object,
    body = '',
  ): Promise<{ headers: IncomingHttpHeaders; body: string; trailers: object }> {
    const stream = session(url).request({ ...headers }, { endStream: false });
    let answer: IncomingHttpHeaders = {};
    let trailers: object = {};
    stream.on('response', (told) => {
      answer = told;
    });
    stream.on('trailers', (told) => {
      trailers = { ...told };
    });
    stream.end(body);
    let text = '';
    for await (const chunk of stream) text += chunk;
    return { headers: answer, body: text, trailers };
  }

  it('forwards a call of gRPC with its metadata, and its answer with the trailers', async () => {
    const { url, received } = await grpcMember();
    const standbyUrl = await standby('auto', [url]);
    const answer = await ask(standbyUrl, { ...GRPC, token: 'of-the-user', 'grpc-timeout': '5S' }, 'message');
    expect(answer).toMatchObject({
      headers: { ':status': 200 },
      body: 'message',
      trailers: { 'grpc-status': '5', 'grpc-message': 'no such thing' },
    });
    expect(received[0]).toMatchObject({
      ':path': GRPC[':path'],
      token: 'of-the-user',
      'grpc-timeout': '5S',
      te: 'trailers',
      'understudy-forwarded': '1',
      ':authority': new URL(url).host,
    });
  });

  it('forwards a call to the next member if the first is gone, with all that was sent before', async () => {
    const { url, received } = await grpcMember();
    const [port] = await freePorts(1);
    const standbyUrl = await standby('auto', [`http://127.0.0.1:${port}`, url]);
    const answer = await ask(standbyUrl, GRPC, 'x'.repeat(200_000));
    expect([answer.body.length, answer.trailers]).toMatchObject([200_000, { 'grpc-status': '5' }]);
    expect(received).toHaveLength(1);
  });

  it('refuses a call that crosses the GOAWAY of a member, so that its client repeats it', async () => {
    const leaving = createTcpServer((socket) => {
      socket.write(frame(4, 0, 0));
      // Its last stream is 0.
      socket.on('data', (bytes) => bytes.includes('message') && socket.end(frame(7, 0, 0, Buffer.alloc(8))));
    });
    await new Promise<void>((resolve) => leaving.listen(0, '127.0.0.1', resolve));
    ends.push(() => void leaving.close());
    const standbyUrl = await standby('auto', [`http://127.0.0.1:${(leaving.address() as AddressInfo).port}`]);
    await expect(ask(standbyUrl, GRPC, 'message')).rejects.toThrow(/REFUSED_STREAM/);
  });

  it('leaves a member that accepts a connection and says nothing, and does not wait for it once another leads', async () => {
    const mute = createTcpServer((socket) => ends.push(() => socket.destroy()));
    await new Promise<void>((resolve) => mute.listen(0, '127.0.0.1', resolve));
    ends.push(() => void mute.close());
    const { url, received } = await grpcMember();
    const targets = [`http://127.0.0.1:${(mute.address() as AddressInfo).port}`, url];
    const open = session(await standby('auto', targets));
    const early = open.request({ ...GRPC, ':path': '/early' }).end('early');
    await once(mute, 'connection');
    targets.reverse();
    open.request({ ...GRPC, ':path': '/late' }).end('late');
    expect(String((await once(early, 'data'))[0])).toBe('early');
    expect(received.map((headers) => headers[':path'])).toEqual(['/late', '/early']);
  }, 20_000);

  it('forwards a call with any authority, as a member accepts it', async () => {
    const { url, received } = await grpcMember();
    const standbyUrl = await standby('auto', [url]);
    const { hostname, port } = new URL(standbyUrl);
    const socket = connect({ host: hostname, port: Number(port) });
    ends.push(() => socket.destroy());
    // What clients of etcd put there, and node's HTTP/2 refuses.
    const headers = encodeFields({ ':scheme': 'http', ':authority': '#initially=[a:2379;b:2379]', ...GRPC });
    socket.write(Buffer.concat([PREFACE, frame(4, 0, 0), frame(1, 5, 1, headers)]));
    let said = '';
    socket.on('data', (chunk: Buffer) => {
      said += chunk.toString('latin1');
    });
    await waitUntil('the answer is there', () => said.includes('grpc-message'));
    expect(received[0]).toMatchObject({ ':path': GRPC[':path'], ':authority': new URL(url).host });
  });

  it('ends the call to the member when the client cancels it, and the other way round', async () => {
    const closed: string[] = [];
    const server: Http2Server = createHttp2Server();
    server.on('stream', (stream: ServerHttp2Stream, headers) => {
      const path = headers[':path'] as string;
      stream.on('error', () => undefined);
      stream.on('close', () => closed.push(path));
      stream.respond({ ':status': 200, 'content-type': 'application/grpc' });
      stream.write('\0\0\0\0\x05first');
      if (path === '/cut') setImmediate(() => stream.destroy(new Error('cut')));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    ends.push(() => void server.close());
    const standbyUrl = await standby('auto', [`http://127.0.0.1:${(server.address() as AddressInfo).port}`]);
    const open = session(standbyUrl);
    const given = open.request({ ...GRPC, ':path': '/given-up' });
    given.on('error', () => undefined);
    await once(given, 'data');
    given.close(8);
    await waitUntil('the call ends at the member', () => closed.includes('/given-up'));
    const cut = open.request({ ...GRPC, ':path': '/cut' });
    cut.on('error', () => undefined);
    cut.resume();
    expect((await once(cut, 'trailers'))[0]).toMatchObject({ 'grpc-status': '14' });
  });

  it('sends new calls to the new leader, and leaves the open ones where they are', async () => {
    const [former, next] = [await grpcMember(), await grpcMember()];
    const targets = [former.url, next.url];
    const open = session(await standby('auto', targets));
    const watch = open.request(GRPC);
    watch.write('before');
    expect(String((await once(watch, 'data'))[0])).toBe('before');
    targets.reverse();
    const call = open.request(GRPC);
    call.end('call');
    expect(String((await once(call, 'data'))[0])).toBe('call');
    expect([former.received.length, next.received.length]).toEqual([1, 1]);
    watch.write('after');
    expect(String((await once(watch, 'data'))[0])).toBe('after');
    watch.end();
    await once(watch, 'close');
    await waitUntil('the former leader is left', () => former.sessions.size === 0);
    expect(next.sessions.size).toBe(1);
  });

  describe('asks a member for signs of life', () => {
    beforeEach(() => {
      vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    });
    afterEach(() => {
      vi.useRealTimers();
    });

    const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

    /** A line to a member, which can fall silent without being closed. `far` is its socket to the member. */
    async function lineTo(member: string): Promise<{ url: string; far: Promise<Socket>; cut(): Promise<void> }> {
      const server = createTcpServer();
      const lines = once(server, 'connection').then(([near]: Socket[]) => {
        const far = connect({ host: '127.0.0.1', port: Number(new URL(member).port) });
        const both = [near as Socket, far] as const;
        for (const socket of both) socket.on('error', () => undefined);
        both[0].pipe(far).pipe(both[0]);
        ends.push(() => both.map((socket) => socket.destroy()));
        return both;
      });
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      ends.push(() => void server.close());
      return {
        url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
        far: lines.then(([, far]) => far),
        cut: async () => {
          for (const socket of await lines) socket.unpipe().pause();
        },
      };
    }

    it('and ends a watch with UNAVAILABLE when there are none, so that its client opens it again', async () => {
      const message = '\0\0\0\0\x05event';
      const line = await lineTo((await grpcMember()).url);
      const watch = session(await standby('auto', [line.url])).request(GRPC);
      watch.write(message);
      expect(String((await once(watch, 'data'))[0])).toBe(message);
      const far = await line.far;
      for (let checks = 0; checks < 5; checks += 1) {
        const answered = once(far, 'data');
        vi.advanceTimersByTime(LIFE_CHECK_MS);
        await answered;
        await turn();
      }
      watch.write(message);
      expect(String((await once(watch, 'data'))[0])).toBe(message);
      await line.cut();
      const ended = once(watch, 'trailers');
      vi.advanceTimersByTime(LIFE_CHECK_MS);
      await turn();
      vi.advanceTimersByTime(LIFE_CHECK_MS);
      expect((await ended)[0]).toMatchObject({ 'grpc-status': '14' });
    });
  });

  it('fails a call with UNAVAILABLE if it was forwarded before, no member is there, or the mode is to redirect', async () => {
    const { url } = await grpcMember();
    const [port] = await freePorts(1);
    const cases: readonly (readonly [string, object])[] = [
      [await standby('auto', [url]), { ...GRPC, 'understudy-forwarded': '1' }],
      [await standby('auto', []), GRPC],
      [await standby('auto', [`http://127.0.0.1:${port}`]), GRPC],
      [await standby('redirect', [url]), GRPC],
    ];
    for (const [standbyUrl, headers] of cases) {
      expect((await ask(standbyUrl, headers)).headers).toMatchObject({
        ':status': 200,
        'grpc-status': '14',
        'grpc-message': expect.stringMatching(/^etcdserver: \w/),
      });
    }
  });

  it.each(WITH_CREDENTIALS)('forwards %s', async (_, path, headers) => {
    const standbyUrl = await standby('auto', [(await grpcMember()).url]);
    const answer = await ask(standbyUrl, { ':method': 'POST', ':path': path, ...headers }, '{}');
    expect([answer.headers[':status'], answer.body]).toEqual([200, '{}']);
  });

  it('answers a JSON call with UNAVAILABLE and the reason if the member is gone', async () => {
    const standbyUrl = await standby('forward', [`http://127.0.0.1:${(await freePorts(1))[0]}`]);
    const { headers, body } = await ask(standbyUrl, { ':method': 'POST', ':path': '/v3/kv/put' }, '{}');
    expect([headers[':status'], JSON.parse(body)]).toMatchObject([
      503,
      { code: 14, message: expect.stringMatching(/no member/) },
    ]);
  });

  it('redirects other requests', async () => {
    const standbyUrl = await standby('auto', ['http://leader:2379']);
    const { headers } = await ask(standbyUrl, { ':method': 'GET', ':path': '/health?x=1' });
    expect(headers).toMatchObject({ ':status': 307, location: 'http://leader:2379/health?x=1' });
  });
});
