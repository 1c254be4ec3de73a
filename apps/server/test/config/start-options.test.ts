import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { freePorts, waitUntil } from '@understudy/testbed';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { checkOptions } from '../../src/config/check-options.js';
import { DEFAULTS } from '../../src/config/defaults.js';
import { namingOptions } from '../../src/config/option-names.js';
import {
  ConfigError,
  type HttpRoute,
  parseCommandLine,
  resolveConfig,
  type StartOptions,
  startServer,
} from '../../src/index.js';
import { resolveStart } from '../../src/start-options.js';
import { base64, jsonCall } from '../json-call.js';

const ANY_PORT = ['http://127.0.0.1:0'];

async function newDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'start-options-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return join(directory, 'data');
}

async function start(options: StartOptions = {}) {
  const dataDir = options.dataDir ?? (await newDirectory());
  const usual = { listenClientUrls: ANY_PORT, listenPeerUrls: ANY_PORT, logLevel: 'silent', ballastBytes: 0 } as const;
  const server = await startServer({ ...usual, dataDir, ...options });
  onTestFinished(() => server.stop());
  return { server, dataDir, url: server.clientUrls[0] as string };
}

function collectingLogger() {
  const lines: { level: string; fields: object; text: string }[] = [];
  const at = (level: string) => (fields: object, text: string) => void lines.push({ level, fields, text });
  return { lines, logger: { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') } };
}

describe('options', () => {
  it('give the same configuration as their flags', async () => {
    const flags = [
      ...['--name=a', '--election-timeout=2s', '--cors=http://a, http://b', '--policy=failoverAfter=3s', '--auto-tls'],
      ...['--auth-token-ttl=7', '--corrupt-check-time=2', '--feature-gates=CompactHashCheck=true', '--log-level=PANIC'],
    ];
    const parsed = parseCommandLine(flags, {}, '0.0.0');
    if (parsed.kind !== 'run') throw new Error('the flags do not run a server');
    const { config } = await resolveStart({
      ...{ name: 'a', electionTimeoutMs: 2000, cors: ['http://a', 'http://b'], policy: { failoverAfterMs: 3000 } },
      ...{ autoTls: true, authTokenTtlSeconds: 7, corruptCheckTimeMs: 2000, compactHashCheckEnabled: true },
      logLevel: 'fatal',
    });
    expect(config).toEqual(resolveConfig(parsed.flags, process.stderr.isTTY === true));
  });

  it('accept their own defaults', () => {
    expect(checkOptions(DEFAULTS)).toEqual(DEFAULTS);
  });

  it.each<[object, string]>([
    [{ datadir: 'x' }, 'unknown option "datadir"; did you mean dataDir?'],
    [{ 'election-timeout': 900 }, 'unknown option "election-timeout"; did you mean electionTimeoutMs?'],
    [{ name: 7 }, 'name: 7 is not a string'],
    [{ name: 'a, --data-dir' }, 'name: "a, --data-dir" must have no comma'],
    [{ join: 'http://127.0.0.1:1' }, 'join: "http://127.0.0.1:1" is not an array'],
    [{ join: [undefined] }, 'join: the value is not an array'],
    [{ listenPeerUrls: ['nowhere'] }, 'listenPeerUrls: "nowhere" is not a URL'],
    [{ role: 'voter' }, 'role: "voter" is not one of any, standby-only'],
    [{ autoTls: 'false' }, 'autoTls: "false" is not true or false'],
    [{ snapshotCount: 1.5 }, 'snapshotCount: 1.5 is not a whole number'],
    [{ maxStalenessMs: Number.NaN }, 'maxStalenessMs: NaN is not a number'],
    [{ ballastBytes: -1 }, 'ballastBytes: -1 is negative'],
    [{ bcryptCost: 31 }, 'bcryptCost: 31 is outside 4..20'],
    [{ electionTimeoutMs: 200 }, 'electionTimeoutMs: 200ms must be at least 5 times heartbeatIntervalMs, 100ms'],
    [{ certFile: 'a.pem' }, 'certFile: requires keyFile'],
    [{ policy: { failoverAfter: 3000 } }, 'policy: "failoverAfter" is not one of'],
    [{ logger: { info() {} } }, 'logger: has no method debug'],
    [{ logger: console, logFormat: 'json' }, 'logger: cannot be combined with logFormat'],
    [{ routes: new Map() }, 'routes: must be an object'],
    [{ routes: { '/console/': () => ({}) } }, 'routes: "/console/" is not a path'],
    [{ routes: { '/understudy': () => ({}) } }, 'routes: "/understudy" is a path that the server answers itself'],
    [{ routes: { '/v3/kv': () => ({}) } }, 'routes: "/v3/kv" is a path that the server answers itself'],
    [{ routes: { '/a': 'text' } }, 'routes: "/a" needs a function'],
  ])('are refused by name, before a directory is made: %#', async (options, text) => {
    const dataDir = await newDirectory();
    const error = await start({ dataDir, ...options }).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(ConfigError);
    expect(error.message.slice(0, text.length)).toBe(text);
    expect(existsSync(dataDir)).toBe(false);
  });

  it('are named if a port or a directory is in use', async () => {
    const { server, dataDir } = await start();
    await expect(start({ listenClientUrls: server.clientUrls })).rejects.toThrow(/^listenClientUrls: /);
    await expect(start({ dataDir })).rejects.toThrow(/^dataDir: .* is in use/);
  });

  it('are fields of the error, with a code that says whether a retry can help', async () => {
    const { server, dataDir } = await start();
    await expect(start({ listenClientUrls: server.clientUrls })).rejects.toMatchObject({
      code: 'in-use',
      option: 'listenClientUrls',
      detail: expect.stringMatching(/^cannot listen/),
    });
    await expect(start({ dataDir })).rejects.toMatchObject({ code: 'in-use', option: 'dataDir' });
    await expect(start({ zone: 'is in use' })).rejects.toMatchObject({ code: 'invalid', option: 'zone' });
    const missing = join(dataDir, 'missing.pem');
    await expect(start({ peerCertFile: missing, peerKeyFile: missing })).rejects.toMatchObject({
      code: 'invalid',
      option: 'peerCertFile',
    });
    await expect(start({ routes: { '/v3/kv': () => ({ body: '' }) } })).rejects.toMatchObject({ option: 'routes' });
  });

  it('leave paths and commands in a message as they are', () => {
    const rest = ': /a/--name is damaged; run "ctl recover --data-dir /a"';
    expect(namingOptions(`--data-dir${rest}`)).toBe(`dataDir${rest}`);
  });

  it('with port 0 start a member again at its peer URL, where a second machine finds it', async () => {
    const first = await start();
    await first.server.joined;
    await jsonCall(first.url, '/v3/kv/put', { key: base64('k'), value: base64('v') });
    await first.server[Symbol.asyncDispose]();
    const { server, url } = await start({ dataDir: first.dataDir });
    expect(server.peerUrls).toEqual(first.server.peerUrls);
    await server.joined;
    const second = await start({ name: 'second', join: server.peerUrls, role: 'standby-only' });
    await second.server.joined;
    for (const door of [url, second.url]) {
      const { body } = await jsonCall(door, '/v3/kv/range', { key: base64('k') });
      expect(body).toMatchObject({ kvs: [{ value: base64('v') }] });
    }
  });

  it('with port 0 start a member whose former peer port is taken, with a warning', async () => {
    const first = await start();
    await first.server.joined;
    await first.server.stop();
    await start({ listenPeerUrls: first.server.peerUrls });
    const { lines, logger } = collectingLogger();
    const { server } = await start({ dataDir: first.dataDir, logger, logLevel: 'warn' });
    expect(server.peerUrls).not.toEqual(first.server.peerUrls);
    expect(lines).toContainEqual(expect.objectContaining({ fields: { urls: first.server.peerUrls } }));
  });

  it('with rare heartbeats leave no timer after the stop, also if the server was observed', async () => {
    const [set, clear] = [vi.spyOn(globalThis, 'setInterval'), vi.spyOn(globalThis, 'clearInterval')];
    onTestFinished(() => void vi.restoreAllMocks());
    const { server, url } = await start({ heartbeatIntervalMs: 1100, electionTimeoutMs: 5500 });
    await server.joined;
    const { body } = await fetch(`${url}/understudy/v1/observe`, { method: 'POST', body: '{}' });
    await body?.getReader().read();
    await server.stop();
    const isLeft = (timer: NodeJS.Timeout) => timer.hasRef() && !clear.mock.calls.some(([one]) => one === timer);
    await waitUntil('no timer is left', () => !set.mock.results.some(({ value }) => isLeft(value)), 10_000);
  });

  it('send the lines of the log to any logger, even to one that throws', async () => {
    const { lines, logger } = collectingLogger();
    const warn = (fields: object, text: string): never => {
      logger.warn(fields, text);
      throw new Error('a broken logger');
    };
    const { server } = await start({ logger: { ...logger, warn }, logLevel: 'info', backupKeyFile: '/key' });
    await server.joined;
    expect(lines).toContainEqual({
      level: 'info',
      text: 'serving',
      fields: expect.objectContaining({ client: server.clientUrls }),
    });
    expect(lines).toContainEqual({
      level: 'warn',
      fields: {},
      text: expect.stringMatching(/^ignored: backupKeyFile has no effect without backupUrl/),
    });
    expect(lines.filter(({ level }) => level === 'debug')).toEqual([]);
  });
});

describe('routes', () => {
  // More than a window of HTTP/2, and not UTF-8.
  const BYTES = Uint8Array.from({ length: 200_000 }, (_, at) => at % 251);
  const routes: Record<string, HttpRoute> = {
    '/files': () => ({ headers: { 'Content-Type': 'image/png' }, body: BYTES }),
    '/files/echo': async ({ method, path, query, body }) => ({
      status: 201,
      body: `${method} ${path} ${query} ${[...body]}`,
    }),
    '/throws': () => Promise.reject(new Error('a broken route')),
    '/bad-header': () => ({ headers: { a: 'b\r\nc: d' } }),
  };

  async function overHttp2(url: string, path: string, headers = {}): Promise<Buffer> {
    const session = connect(url);
    return buffer(session.request({ ':path': path, ...headers })).finally(() => session.close());
  }

  async function expectRoutes(url: string): Promise<void> {
    const file = await fetch(`${url}/files/a.png`, { redirect: 'error' });
    expect(file.headers.get('content-type')).toBe('image/png');
    expect(Buffer.from(await file.arrayBuffer()).equals(BYTES)).toBe(true);
    expect((await overHttp2(url, '/files?v=1')).equals(BYTES)).toBe(true);
    const echo = await fetch(`${url}/files/echo/x?a=1`, { method: 'PUT', body: new Uint8Array([0, 255]) });
    expect([echo.status, await echo.text()]).toEqual([201, 'PUT /files/echo/x a=1 0,255']);
    expect((await fetch(`${url}/files`, { headers: { origin: 'http://other.test' } })).status).toBe(403);
    const rebound = await overHttp2(url, '/files', { ':authority': 'other.test' });
    expect(rebound.toString()).toContain('host "other.test" is not one of this server');
  }

  it('are served by a member and by a standby, which treat other paths as before', async () => {
    const member = await start({ routes });
    await member.server.joined;
    const standby = await start({ name: 's', join: [member.url], role: 'standby-only', routes });
    await standby.server.joined;
    await expectRoutes(member.url);
    await member.server.stop();
    await expectRoutes(standby.url);
    expect((await fetch(`${standby.url}/filesystem`, { redirect: 'manual' })).status).not.toBe(200);
  });

  it('are served by a machine that waits for the other founders', async () => {
    const peers = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
    const founder = { join: peers, bootstrapExpect: 2, routes };
    const { server, url } = await start({ ...founder, listenPeerUrls: peers.slice(0, 1) });
    expect(server.mode).toBe(null);
    await expectRoutes(url);
    const session = connect(url);
    await buffer(session.request({ ':path': '/files' }));
    await start({ ...founder, name: 'second', listenPeerUrls: peers.slice(1) });
    await waitUntil('the connection without a member behind it has ended', () => session.closed);
    await server.joined;
    await expectRoutes(url);
  });

  it('do not make a waiting machine look ready to a gRPC client, which has other endpoints for its calls', async () => {
    const peers = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
    const { url } = await start({ join: peers, bootstrapExpect: 2, routes, listenPeerUrls: peers.slice(0, 1) });
    const session = connect(url);
    onTestFinished(() => session.destroy());
    const first = await Promise.race(
      ['remoteSettings', 'close'].map((event) => once(session, event).then(() => event)),
    );
    expect(first).toBe('close');
  });

  it('get no body above the limit, and their faults are logged', async () => {
    const { lines, logger } = collectingLogger();
    const { url } = await start({ routes, logger, logLevel: 'error', maxRequestBytes: 1024 });
    expect((await fetch(`${url}/files/echo`, { method: 'POST', body: 'x'.repeat(1025) })).status).toBe(413);
    for (const path of ['/throws', '/bad-header']) {
      expect((await fetch(`${url}${path}`)).status).toBe(500);
      expect(lines.pop()).toEqual({
        level: 'error',
        text: 'a route has failed',
        fields: { path, err: expect.any(Error) },
      });
    }
  });
});
