/** Several members of a new cluster find each other through a running one, which is one of ours here. */
import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { Authority, freePorts, lacks, waitUntil } from '@understudy/testbed';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { parseCommandLine } from '../../src/config/command-line.js';
import { resolveConfig } from '../../src/config/config.js';
import type { RunningServer } from '../../src/running-server.js';
import { startServer } from '../../src/start-server.js';
import { createLogger } from '../../src/telemetry/logger.js';
import { base64, jsonCall } from '../json-call.js';
import { type LoneServer, startLoneServer } from '../lone-server.js';

let service: LoneServer;
let directory: string;
const servers: RunningServer[] = [];

beforeAll(async () => {
  service = await startLoneServer();
  directory = await mkdtemp(join(tmpdir(), 'discovery-'));
});
afterEach(async () => {
  await Promise.all(servers.splice(0).map((server) => server.stop()));
});
afterAll(async () => {
  await service.end();
  await rm(directory, { recursive: true, force: true });
});

async function start(name: string, token: string, peerPort: number, ...more: string[]): Promise<RunningServer> {
  const flags = [
    ...[`--name=${name}`, `--data-dir=${join(directory, name)}`, '--listen-client-urls=http://127.0.0.1:0'],
    ...[`--listen-peer-urls=http://127.0.0.1:${peerPort}`, `--discovery-token=${token}`],
    `--discovery-endpoints=${new URL(service.clientUrl).host}`,
    '--log-level=silent',
    ...more,
  ];
  const parsed = parseCommandLine(flags, {}, '0.0.0');
  if (parsed.kind !== 'run') throw new Error('the flags do not run a server');
  const config = resolveConfig(parsed.flags, false);
  const server = await startServer({ logger: createLogger(name, config.logLevel, 'json', config.logOutputs) }, config);
  servers.push(server);
  return server;
}

function put(key: string, value: string): Promise<unknown> {
  return jsonCall(service.clientUrl, '/v3/kv/put', { key: base64(key), value: base64(value) });
}

async function memberNames(server: RunningServer): Promise<string[]> {
  const { body } = await jsonCall(server.clientUrls[0] as string, '/v3/cluster/member/list', {});
  return ((body['members'] ?? []) as { name?: string }[]).map(({ name = '' }) => name).sort();
}

it('members that come first make the cluster, later ones are refused, and a restart sends no request', async () => {
  await put('/_etcd/registry/t-1/_config/size', '2');
  const [one, two, three] = (await freePorts(3)) as [number, number, number];
  for (const server of await Promise.all([start('d1', 't-1', one), start('d2', 't-1', two)])) {
    await waitUntil('it has bootstrapped', async () => (await memberNames(server)).join() === 'd1,d2');
  }
  await expect(start('d3', 't-1', three)).rejects.toThrow('--discovery-token: the cluster has its 2 members already');
  expect(existsSync(join(directory, 'd3'))).toBe(false);
  await Promise.all(servers.splice(0).map((server) => server.stop()));
  await put('/_etcd/registry/t-1/_config/size', 'gone');
  const [again] = await Promise.all([start('d1', 't-1', one), start('d2', 't-1', two)]);
  await waitUntil('they are again', async () => (await memberNames(again)).join() === 'd1,d2');
});

it('members with the same name are refused, also at the next start', async () => {
  await put('/_etcd/registry/t-3/_config/size', '2');
  const [one, two] = (await freePorts(2)) as [number, number];
  const again = (port: number) => start('same', 't-3', port, `--data-dir=${join(directory, String(port))}`);
  for (const attempt of [1, 2]) {
    const ends = await Promise.allSettled([again(one), again(two)]);
    const reasons = ends.map((end) =>
      end.status === 'rejected' ? (end.reason as Error).message : `started, ${attempt}`,
    );
    expect(reasons).toEqual(Array(2).fill(expect.stringMatching(/need different names, but are called same, same/)));
  }
});

it('an unknown token is refused', async () => {
  const [port] = (await freePorts(1)) as [number];
  await expect(start('d4', 'unknown', port)).rejects.toThrow(
    /is not in the key \/_etcd\/registry\/unknown\/_config\/size/,
  );
});

/** Starts a member whose warnings are read. */
function startWatched(name: string, token: string, peerPort: number, ...more: string[]) {
  const logFile = join(directory, `${name}.log`);
  const started = start(name, token, peerPort, '--log-level=warn', `--log-outputs=${logFile}`, ...more);
  return { started, log: () => (existsSync(logFile) ? readFileSync(logFile, 'utf8') : '') };
}

it('a member that waits for the service says why, once, and is not ready', async ({ onTestFinished }) => {
  const [peerPort, clientPort, servicePort] = (await freePorts(3)) as [number, number, number];
  const flags = [
    `--discovery-endpoints=127.0.0.1:${servicePort}`,
    `--listen-client-urls=http://127.0.0.1:${clientPort}`,
  ];
  const { started, log } = startWatched('d6', 't-4', peerPort, ...flags);
  await waitUntil('it says so', async () => /waiting for the discovery service: .*ECONNREFUSED/.test(log()));
  const probe = await fetch(`http://127.0.0.1:${clientPort}/readyz`);
  expect([probe.status, await probe.text()]).toEqual([503, expect.stringContaining('ECONNREFUSED')]);
  await put('/_etcd/registry/t-4/_config/size', '1');
  let attempts = 0;
  const proxy = createServer((socket) => {
    socket.on('error', () => undefined);
    if (++attempts <= 3) socket.destroy();
    else pipeline(socket, connect(Number(new URL(service.clientUrl).port), '127.0.0.1'), socket, () => undefined);
  }).listen(servicePort, '127.0.0.1');
  onTestFinished(() => void proxy.close());
  await started;
  expect(log().match(/ECONNREFUSED|closed without an answer/g)).toEqual(['ECONNREFUSED', 'closed without an answer']);
});

it.skipIf(lacks('openssl'))('flags of TLS switch it on, and a certificate is a user', async ({ onTestFinished }) => {
  const team = new Authority(directory, 'team', { parent: new Authority(directory) });
  const { certFile, keyFile } = team.sign('root');
  const [port, peerPort] = (await freePorts(2)) as [number, number];
  const secured = await startLoneServer([
    ...[`--listen-client-http-urls=https://127.0.0.1:${port}`, `--cert-file=${certFile}`, `--key-file=${keyFile}`],
    ...[`--trusted-ca-file=${team.caFile}`, '--client-cert-auth'],
  ]);
  onTestFinished(() => secured.end());
  const call = (path: string, body: object) => jsonCall(secured.clientUrl, `/v3/${path}`, body);
  await call('kv/put', { key: base64('/_etcd/registry/t-5/_config/size'), value: base64('1') });
  await call('auth/user/add', { name: 'root', password: 'x' });
  await call('auth/user/grant', { user: 'root', role: 'root' });
  expect((await call('auth/enable', {})).status).toBe(200);
  const tls = [`--discovery-cacert=${team.caFile}`, `--discovery-cert=${certFile}`, `--discovery-key=${keyFile}`];
  const inPlainText = start(
    'd7',
    't-5',
    peerPort,
    `--discovery-endpoints=${secured.clientUrl}`,
    '--discovery-user=root:x',
    ...tls,
  );
  await expect(inPlainText).rejects.toThrow('the password would be sent in plain text');
  const server = await start('d7', 't-5', peerPort, `--discovery-endpoints=127.0.0.1:${port}`, ...tls);
  await waitUntil('it is the member', async () => (await memberNames(server)).join() === 'd7');
});

it('a user is not needed at a service without users', async () => {
  await put('/_etcd/registry/a b/_config/size', '1');
  await put('/_etcd/registry/a b/members/other', 'no member');
  const [port] = (await freePorts(1)) as [number];
  const server = await start('d8', 'a b', port, '--discovery-user=root:x');
  await waitUntil('it is the member', async () => (await memberNames(server)).join() === 'd8');
});

// The last one: it leaves authentication on.
it('a service with users is asked by one of them', async () => {
  await put('/_etcd/registry/t-2/_config/size', '1');
  const auth = (path: string, body: object) => jsonCall(service.clientUrl, `/v3/auth/${path}`, body);
  await auth('user/add', { name: 'root', password: 'a:b' });
  await auth('user/grant', { user: 'root', role: 'root' });
  expect((await auth('enable', {})).status).toBe(200);
  const [port] = (await freePorts(1)) as [number];
  await expect(start('d5', 't-2', port, '--discovery-user=root:a')).rejects.toThrow(
    /--discovery-user: .*invalid user ID/,
  );
  const server = await start('d5', 't-2', port, '--discovery-user=root:a:b');
  await waitUntil('it is the member', async () => (await memberNames(server)).join() === 'd5');
});
