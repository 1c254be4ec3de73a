/** HTTP/1.1 on the client port: connections, probes, the JSON gateway, and upgrades to WebSocket. */
import { once } from 'node:events';
import { text as readText } from 'node:stream/consumers';
import { waitUntil } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import type { ClientOptions } from 'ws';
import { base64 } from '../json-call.js';
import { record } from '../recorded-socket.js';
import { describeWays } from './describe-ways.js';

describeWays(['--cors=https://app.example', '--metrics=extensive'], (way) => {
  const postJson = (path: string, body: object | string, headers = {}) =>
    way.http(path, typeof body === 'string' ? body : JSON.stringify(body), { headers });

  async function call(path: string, body: object | string) {
    const { status, text } = await postJson(path, body);
    return { status, body: JSON.parse(text) };
  }

  const revision = async () => (await call('/v3/kv/range', { key: base64('any') })).body.header.revision;

  describe('connections of the client port', () => {
    it('a request that is sent byte by byte is served, and so are many on one connection', async () => {
      const { socket, received, closed } = record(way.socket());
      for (const byte of 'GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n') {
        socket.write(byte);
        await new Promise((resolve) => setImmediate(resolve));
      }
      await waitUntil('the first answer', () => received().includes('etcdserver'));
      const body = JSON.stringify({ key: base64('pipelined') });
      const post = `POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
      socket.write(post.repeat(20));
      await waitUntil('twenty answers', () => received().match(/"raft_term"|"error"/g)?.length === 20);
      expect(received()).not.toContain('"error"');
      socket.end();
      await closed;
    });

    it('headers that are too large get 431', async () => {
      const { socket, received, closed } = record(way.socket());
      socket.write(`GET /version HTTP/1.1\r\nHost: localhost\r\nX-Large: ${'x'.repeat(64 * 1024)}\r\n\r\n`);
      await closed;
      expect(received()).toMatch(/^HTTP\/1.1 431 /);
    });

    it('a request that offers an upgrade to HTTP/2 is served over HTTP/1.1, with its body, and so is the next one', async () => {
      const { socket, received, closed } = record(way.socket());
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
      const other = record(way.socket());
      other.socket.write('SOME OTHER PROTOCOL\r\n\r\n');
      await other.closed;
      expect(other.received()).toBe('');
      const odd = record(way.socket());
      odd.socket.write('FETCH /version HTTP/1.1\r\nHost: localhost\r\n\r\n');
      await odd.closed;
      expect(odd.received()).toMatch(/^HTTP\/1.1 400 /);
    });

    it('a request without a Host is refused, except over HTTP/1.0, which has none', async () => {
      const modern = record(way.socket());
      modern.socket.write('GET /version HTTP/1.1\r\n\r\n');
      await modern.closed;
      expect(modern.received()).toMatch(/^HTTP\/1.1 400 /);
      const old = record(way.socket());
      old.socket.write('GET /version HTTP/1.0\r\n\r\n');
      await old.closed;
      expect(old.received()).toMatch(/^HTTP\/1.1 200 /);
    });

    it('a refused upgrade closes the connection, even if the client does not', async () => {
      const { socket, received, closed } = record(way.socket());
      socket.write(
        'GET / HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n',
      );
      await closed;
      expect(received()).toContain('understudy.v1');
    });

    it('probes accept only GET and HEAD, and /health has the same body as in etcd if the member is healthy', async () => {
      expect((await way.http('/health')).text).toBe('{"health":"true"}');
      for (const path of ['/health', '/livez', '/readyz', '/version', '/metrics']) {
        const posted = await way.http(path, 'x');
        expect([path, posted.status, posted.headers['allow']]).toEqual([path, 405, 'GET, HEAD']);
      }
    });

    it('probes answer HEAD, and a preflight of a listed origin is allowed', async () => {
      expect((await way.http('/livez', undefined, { method: 'HEAD' })).status).toBe(200);
      const preflight = await way.http('/v3/kv/put', undefined, {
        method: 'OPTIONS',
        headers: { origin: 'https://app.example', 'access-control-request-method': 'POST' },
      });
      expect(preflight.status).toBe(204);
      expect(preflight.headers['access-control-allow-origin']).toBe('https://app.example');
      const foreign = await way.http('/v3/kv/put', undefined, {
        method: 'OPTIONS',
        headers: { origin: 'https://evil.example' },
      });
      expect(foreign.status).toBe(403);
      expect(foreign.headers['access-control-allow-origin']).toBeUndefined();
    });
  });

  it('a foreign Origin or Host is refused, in JSON and over WebSocket', async () => {
    const before = await revision();
    const origin = await postJson('/v3/kv/put', { key: base64('foreign') }, { origin: 'http://evil.example' });
    expect(origin).toMatchObject({ status: 403, text: expect.stringContaining('--cors') });
    expect(await upgradeStatus({ origin: 'http://evil.example' })).toBe(403);
    // A page whose own name has come to lead here: Origin and Host agree, and are foreign.
    const rebound = { host: 'evil.example', origin: 'http://evil.example' };
    expect(await upgradeStatus({ headers: rebound })).toBe(403);
    expect((await postJson('/v3/kv/put', { key: base64('foreign') }, rebound)).status).toBe(403);
    expect(await revision()).toBe(before);
  });

  function upgradeStatus(options: ClientOptions): Promise<number> {
    return new Promise((resolve, reject) => {
      const socket = way.webSocket('/', ['understudy.v1'], options);
      socket.once('unexpected-response', (_request, response) => {
        resolve(response.statusCode ?? 0);
        socket.terminate();
      });
      socket.once('open', () => reject(new Error('the upgrade was accepted')));
      socket.once('error', reject);
    });
  }

  it('a WebSocket frame of garbage, or one over the limit, closes only its connection', async () => {
    for (const frame of [Buffer.from([0xff, 1, 2, 3]), Buffer.alloc(9 * 1024 * 1024)]) {
      const socket = way.webSocket('/', ['understudy.v1'], { perMessageDeflate: false });
      const closed = new Promise<number>((resolve) => socket.once('close', resolve));
      socket.on('error', () => undefined);
      await once(socket, 'open');
      socket.send(frame);
      expect(await closed).toBeGreaterThanOrEqual(1002);
    }
    expect((await way.http('/health')).status).toBe(200);
  });

  describe('bad JSON changes nothing', () => {
    const key = base64('bad');
    const nested = (depth: number): string => `${'{"success":[{"request_txn":'.repeat(depth)}{}${'}]}'.repeat(depth)}`;
    const bodies: readonly [string, string, string, RegExp][] = [
      ['malformed', '/v3/kv/put', '{"key": "', /the text is not JSON/],
      ['a field of the wrong type', '/v3/kv/put', '{"key":7}', /key/],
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
      const answer = await call(path, body);
      expect(answer).toMatchObject({ status: 400, body: { error: expect.stringMatching(text) } });
      expect(await revision()).toBe(before);
    });

    it('a negative limit means no limit, as in etcd', async () => {
      expect(await call('/v3/kv/range', { key: base64('any'), limit: '-1' })).toMatchObject({ status: 200 });
    });

    it('a body over the limit is refused before all of it has arrived, and the connection is closed', async () => {
      const { socket, received, closed } = record(way.socket());
      socket.write('POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100000000\r\n\r\n');
      socket.write('x'.repeat(4 * 1024 * 1024));
      await waitUntil('the refusal', () => received().includes('request is too large'));
      await closed;
      expect(received()).toMatch(/^HTTP\/1.1 400 /);
    });

    it.each([
      ['/v3/kv/put', 'keep-alive', /^HTTP\/1.1 400 .*request is too large/s],
      ['/v3/watch', 'close', /^HTTP\/1.1 400 .*request is too large/s],
      ['/v3/nothing', 'close', /^HTTP\/1.1 404 /],
    ])('a client that reads only after a long upload gets the refusal: %s, %s', async (path, connection, refusal) => {
      // The body is longer than the buffers of the sockets.
      const body = `{"key":"${'x'.repeat(32 * 1024 * 1024)}"}`;
      const headers = `Host: localhost\r\nConnection: ${connection}\r\nContent-Length: ${body.length}`;
      const socket = way.socket().pause();
      socket.write(`POST ${path} HTTP/1.1\r\n${headers}\r\n\r\n${body}`);
      await once(socket, 'drain');
      expect(await readText(socket)).toMatch(refusal);
    });
  });

  describe('a JSON stream over WebSocket', () => {
    it('serves a watch at the path of the gateway, one object per message, and bad JSON ends it with an error', async () => {
      const socket = way.webSocket('/v3/watch');
      const received: { result?: { created?: boolean; events?: { kv: { value: string } }[] }; error?: object }[] = [];
      socket.on('message', (data) => received.push(JSON.parse(String(data))));
      await once(socket, 'open');
      socket.send(JSON.stringify({ create_request: { key: base64('socket') } }));
      await waitUntil('the watch is there', () => received[0]?.result?.created === true);
      const value = base64('x'.repeat(90_000));
      await call('/v3/kv/put', { key: base64('socket'), value });
      await waitUntil('the event', () => received[1]?.result?.events?.[0]?.kv.value === value);
      const closed = once(socket, 'close');
      socket.send('{');
      await closed;
      expect(received[2]?.error).toMatchObject({ grpc_code: 3 });
    });
  });

  describe('the headers of a JSON request', () => {
    const watch = { create_request: { key: base64('a') } };

    it('may limit the duration of a stream', async () => {
      const response = await postJson('/v3/watch', watch, { 'grpc-timeout': '100m' });
      const told = response.text.trim().split('\n');
      expect(told.map((line) => JSON.parse(line))).toMatchObject([
        { result: { created: true } },
        { error: { grpc_code: 4, http_code: 504 } },
      ]);
      await expect.poll(() => way.watchCount()).toBe(0);
    });

    it('are refused if the timeout is invalid, for unary calls and for streams', async () => {
      for (const [path, body] of [['/v3/kv/range', { key: base64('a') }] as const, ['/v3/watch', watch] as const]) {
        const response = await postJson(path, body, { 'grpc-timeout': 'soon' });
        expect([response.status, JSON.parse(response.text)]).toEqual([
          400,
          { error: 'invalid grpc-timeout: soon', message: 'invalid grpc-timeout: soon', code: 3 },
        ]);
      }
    });
  });

  describe('streams over JSON', () => {
    it('a bad line ends the stream with an error of its own, and what follows it is not read', async () => {
      const good = JSON.stringify({ create_request: { key: base64('a') } });
      const first = await way.http('/v3/watch', `{bad\n${good}\n`);
      expect(first.status).toBe(400);
      expect(JSON.parse(first.text)).toMatchObject({ error: expect.stringContaining('not JSON') });
      const later = way.request('/v3/watch');
      later.write(`${good}\n`);
      const [response] = await once(later, 'response');
      later.end(`{bad\n${good}\n`);
      const told = (await readText(response)).trim().split('\n');
      expect(told.map((line) => Object.keys(JSON.parse(line) as object)[0])).toEqual(['result', 'error']);
      await waitUntil('no watch is left', async () => (await way.watchCount()) === 0);
    });
  });

  const WATCH = '{"create_request":{"key":"YQ=="}}\r\n';

  /** The first piece of the answer. The request is not ended. */
  async function stream(...pieces: readonly Buffer[]): Promise<string> {
    const asking = way.request('/v3/watch');
    for (const piece of pieces) asking.write(piece);
    const [response] = await once(asking, 'response');
    const [first] = await once(response, 'data');
    asking.destroy();
    return String(first);
  }

  /** The first answer, or the code with which the server closes. */
  async function overWebSocket(message: Buffer): Promise<string> {
    const socket = way.webSocket('/v3/watch');
    await once(socket, 'open');
    socket.send(message);
    const [answer] = await Promise.race([once(socket, 'message'), once(socket, 'close')]);
    socket.terminate();
    return String(answer);
  }

  it.each([
    ['UTF-8', (text: string) => Buffer.from(`\ufeff${text}`)],
    ['UTF-16', (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['big-endian UTF-16', (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ])('%s with a byte-order mark is taken', async (_, saved) => {
    const put = await way.http('/v3/kv/put', saved('{"key":"YQ=="}\r\n'));
    expect(put.status).toBe(200);
    expect(await stream(saved(WATCH).subarray(0, 1), saved(WATCH).subarray(1))).toContain('"created":true');
    expect(await overWebSocket(saved(WATCH))).toContain('"created":true');
  });

  it('text in a code page is refused, since it would become another password', async () => {
    const latin1 = Buffer.from('{"name":"app","password":"Grün"}', 'latin1');
    const refusal = 'neither UTF-8 nor UTF-16';
    const added = await way.http('/v3/auth/user/add', latin1);
    expect(added).toMatchObject({ status: 400, text: expect.stringContaining(refusal) });
    expect(await stream(latin1)).toContain(refusal);
    expect(await overWebSocket(latin1)).toContain(refusal);
  });

  it('brackets without end are refused for their depth, in a stream before they have all arrived', async () => {
    const brackets = Buffer.alloc(3_000_000, '[');
    const answer = await way.http('/v3/kv/txn', brackets);
    expect(answer.text).toContain('nested deeper than 100');
    expect(await stream(brackets.subarray(0, 2000))).toContain('nested deeper than 100');
    expect(await overWebSocket(brackets)).toContain('nested deeper than 100');
  });

  it('a message over WebSocket has the limit of a body', async () => {
    const limit = 2 * 1_572_864 + 512 * 1024;
    expect(await overWebSocket(Buffer.from(WATCH.padEnd(limit)))).toContain('"created":true');
    expect(await overWebSocket(Buffer.from(WATCH.padEnd(limit + 1)))).toBe('1009');
  });

  it('the root path says what answers here, and what it serves', async () => {
    const answer = await way.http('/');
    expect([answer.status, answer.text]).toEqual([200, expect.stringMatching(/^understudy.*\/health/is)]);
    expect((await way.http('/other')).status).toBe(404);
  });

  it('histograms have the bounds that queries for etcd name', async () => {
    await way.http('/v3/kv/put', '{"key":"YQ=="}');
    const metrics = (await way.http('/metrics')).text;
    const bounds = [...metrics.matchAll(/^grpc_server_handling_seconds_bucket.*"Put",le="(.*?)"/gm)].map(
      ([, le]) => le,
    );
    expect(bounds.join(' ')).toBe('0.005 0.01 0.025 0.05 0.1 0.25 0.5 1 2.5 5 10 +Inf');
    expect(metrics).toContain('etcd_disk_wal_fsync_duration_seconds_bucket{le="8.192"}');
  });
});
