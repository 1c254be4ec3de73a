import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { lacks, waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parseCommandLine } from '../../src/config/command-line.js';
import { resolveConfig } from '../../src/config/config.js';
import type { RunningServer } from '../../src/running-server.js';
import { startServer } from '../../src/start-server.js';
import { createLogger } from '../../src/telemetry/logger.js';
import { jsonCall } from '../json-call.js';

const ANY_PORT = 'http://127.0.0.1:0';

let directory: string;
const servers: RunningServer[] = [];

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'listen-urls-'));
});
afterEach(async () => {
  await Promise.all(servers.splice(0).map((server) => server.stop()));
  await rm(directory, { recursive: true, force: true });
});

async function start(...flags: string[]): Promise<RunningServer> {
  const usual = [`--data-dir=${join(directory, 'data')}`, `--listen-peer-urls=${ANY_PORT}`];
  const parsed = parseCommandLine([...usual, ...flags], {}, '0.0.0');
  if (parsed.kind !== 'run') throw new Error('the flags do not run a server');
  const server = await startServer({ logger: createLogger('n', 'silent', 'json') }, resolveConfig(parsed.flags, false));
  servers.push(server);
  return server;
}

async function memberUrls(url: string): Promise<unknown> {
  const { body } = await jsonCall(url, '/v3/cluster/member/list', {});
  return (body['members'] as object[])[0];
}

describe('with port 0', () => {
  it('the system chooses the port, and the member advertises it', async () => {
    const server = await start('--listen-client-urls=http://localhost:0', `--listen-client-http-urls=${ANY_PORT}`);
    const [url = ''] = server.clientUrls;
    expect(url).toMatch(/^http:\/\/localhost:[1-9]\d+$/);
    const told = { clientURLs: [url], peerURLs: [expect.stringMatching(/^http:\/\/127\.0\.0\.1:[1-9]\d+$/)] };
    await waitUntil('the member is published', async () => 'clientURLs' in ((await memberUrls(url)) as object));
    expect(await memberUrls(url)).toMatchObject(told);
  });

  it('a member starts again on other ports, with its data', async () => {
    const before = await start(`--listen-client-urls=${ANY_PORT}`);
    const put = () => jsonCall(before.clientUrls[0] as string, '/v3/kv/put', { key: 'aw==', value: 'dg==' });
    await waitUntil('a write', async () => (await put()).status === 200);
    await before.stop();
    const [url = ''] = (await start(`--listen-client-urls=${ANY_PORT}`)).clientUrls;
    const get = () => jsonCall(url, '/v3/kv/range', { key: 'aw==' });
    await waitUntil('the key', async () => (await get()).body['count'] === '1');
  });
});

describe('on a unix socket', () => {
  const askSocket = (socketPath: string, path: string): Promise<number> =>
    new Promise((resolve, reject) => {
      const asked = request({ socketPath, path }, (response) => {
        response.resume();
        resolve(response.statusCode ?? 0);
      });
      asked.on('error', reject);
      asked.end();
    });

  it('HTTP is served, and the socket goes with the server', async () => {
    const socket = join(directory, 's.sock');
    const server = await start(`--listen-client-urls=unix://${socket}`);
    await waitUntil('it is ready', async () => (await askSocket(socket, '/readyz')) === 200);
    await server.stop();
    expect(existsSync(socket)).toBe(false);
  });

  it.skipIf(lacks('etcdctl'))('gRPC is served', async () => {
    const socket = join(directory, 's.sock');
    await start(`--listen-client-urls=unix://${socket}`);
    await waitUntil('it is ready', async () => (await askSocket(socket, '/readyz')) === 200);
    const env = { ...process.env, ETCDCTL_API: '3' };
    const put = promisify(execFile)('etcdctl', [`--endpoints=unix://${socket}`, 'put', 'a', 'b'], { env });
    expect((await put).stdout).toBe('OK\n');
  });

  it('one that a killed process left is used again, and one that is in use is not', async () => {
    const socket = join(directory, 's.sock');
    const code = 'require("net").createServer().listen(process.argv[1], () => console.log("listening"))';
    const other = spawn(process.execPath, ['-e', code, socket], { stdio: ['ignore', 'pipe', 'inherit'] });
    await once(other.stdout, 'data');
    await expect(start(`--listen-client-urls=unix://${socket}`)).rejects.toThrow(/unix:.*s.sock: .* in use/);
    other.kill('SIGKILL');
    await once(other, 'exit');
    expect(existsSync(socket)).toBe(true);
    await start(`--listen-client-urls=unix://${socket}`);
    await waitUntil('it is ready', async () => (await askSocket(socket, '/readyz')) === 200);
  });
});
