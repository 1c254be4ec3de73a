import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { Authority, freePorts, lacks, waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { sharedPort } from '../src/member/shared-port.js';

const host = '127.0.0.1';
const warnings: string[] = [];
const warn = (_: object, text: string): void => void warnings.push(text);
const servers: Server[] = [];
let port: number;
let reached: string[];

async function listen(server: Server, address: { port: number; path?: string }): Promise<void> {
  if (address.path === undefined) await once(server.listen(address.port, host), 'listening');
}

function networkOf(secret: string, previousSecret?: string) {
  const options = { peers: [{ host, port }], port, secret, previousSecret };
  return sharedPort({ listen, connect: undefined }, options, { info: warn, warn, error: warn });
}

async function answerOf(socket: Socket): Promise<string> {
  socket.write('a plain question');
  return String((await once(socket, 'data').finally(() => socket.destroy()))[0]);
}

beforeEach(() => serve('the right secret'));

async function serve(secret: string, previousSecret?: string): Promise<void> {
  [port] = (await freePorts(1)) as [number];
  reached = [];
  warnings.length = 0;
  const side = (name: string): Server => {
    const server = createServer((socket) => {
      reached.push(name);
      socket.on('error', () => undefined).end(`the ${name} side`);
    });
    servers.push(server);
    return server;
  };
  const network = networkOf(secret, previousSecret);
  await network.listen(side('peer'), { host, port });
  await network.listen(side('client'), { host: '', port: 0, path: 'socket' });
}

afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

it('one port leads to both sides of the server, and nothing on it is plain text', async () => {
  const seen: Buffer[] = [];
  const tap = createServer((from) => {
    const to = connect(port, host);
    for (const socket of [from, to])
      socket.on('data', (bytes: Buffer) => seen.push(bytes)).on('error', () => undefined);
    from.pipe(to).pipe(from);
  });
  servers.push(tap);
  await listen(tap, { port: 0 });
  const network = networkOf('the right secret');
  const address = { host, port: (tap.address() as { port: number }).port };
  expect(await answerOf(network.connect?.(address) as Socket)).toBe('the peer side');
  expect(await answerOf(network.connectAsClient?.(address) as Socket)).toBe('the client side');
  expect(Buffer.concat(seen).toString('latin1')).not.toMatch(/plain question|peer side|right secret/);
});

it('a copy with another secret reaches neither side, and both copies say why', async () => {
  const socket = networkOf('the wrong secret').connect?.({ host, port }) as Socket;
  await expect(answerOf(socket)).rejects.toThrow('it has another secret');
  await waitUntil('both have warned', () => warnings.length === 2);
  expect(reached).toEqual([]);
});

it.each<[[string, string?], [string, string?], boolean[]]>([
  [['new', 'old'], ['old'], [true, true]],
  [['old'], ['new', 'old'], [true, true]],
  [['new'], ['new', 'old'], [true, true]],
  [['new', 'old'], ['new'], [false, true, true]],
  [
    ['new', 'old'],
    ['newer', 'new'],
    [false, true],
  ],
  [['new', 'old'], ['other'], [false, false]],
  [['other'], ['new', 'old'], [false, false]],
])('a copy with %j dials one with %j: %j, and warns only if they share no secret', async (own, other, expected) => {
  await serve(...other);
  const network = networkOf(...own);
  for (const connects of expected) {
    expect(await answerOf(network.connect?.({ host, port }) as Socket).then(Boolean, () => false)).toBe(connects);
  }
  expect(warnings.length > 0).toBe(!expected.includes(true));
});

it('plain HTTP reaches neither side', async () => {
  await expect(fetch(`http://${host}:${port}/members`)).rejects.toThrow();
  expect(reached).toEqual([]);
});

it.skipIf(lacks('openssl'))('a server with a certificate in place of the secret is told nothing', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'understudy-impostor-'));
  const { certFile, keyFile } = new Authority(folder).sign('impostor');
  const pair = { cert: readFileSync(certFile), key: readFileSync(keyFile) };
  rmSync(folder, { recursive: true });
  const heard: unknown[] = [];
  const impostor = createTlsServer(pair, (socket) =>
    socket.on('data', (bytes) => heard.push(bytes)).on('error', () => undefined),
  );
  servers.push(impostor);
  await listen(impostor, { port: 0 });
  const socket = networkOf('the right secret').connect?.({ host, port: (impostor.address() as { port: number }).port });
  await expect(answerOf(socket as Socket)).rejects.toThrow(/certificate/);
  expect(heard).toEqual([]);
});
