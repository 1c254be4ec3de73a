import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer as createHttp } from 'node:http';
import { createServer as createHttp2 } from 'node:http2';
import { createServer as createHttps } from 'node:https';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer as createTls } from 'node:tls';
import { Authority, lacks } from '@understudy/testbed';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Client, type TlsOptions } from '../src/index.js';
import { FakeCluster } from './fake/fake-cluster.js';

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'handshake-'));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

function certificate(): { cert: Buffer; key: Buffer } {
  const { certFile, keyFile } = new Authority(folder()).sign('localhost');
  return { cert: readFileSync(certFile), key: readFileSync(keyFile) };
}

async function listen(server: Server, path?: string): Promise<string> {
  server.on('connection', (socket: Socket) => onTestFinished(() => void socket.on('error', () => {}).destroy()));
  onTestFinished(() => void server.close());
  await once(path === undefined ? server.listen(0, '127.0.0.1') : server.listen(path), 'listening');
  return path ?? `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Why the first connection fails. */
async function reason(endpoint: string, tls?: TlsOptions): Promise<string> {
  await using client = new Client({ endpoints: [endpoint], tls });
  const failed = new Promise<Error>((resolve) => client.connections.once('failed', (_, error) => resolve(error)));
  client.get('a').catch(() => {});
  return (await failed).message;
}

describe('a failed handshake', () => {
  it('names a proxy that speaks only HTTP/2', async () => {
    expect(await reason(await listen(createHttp2()))).toMatch(/must pass WebSocket/);
  });

  it('names a proxy that hangs up, or that answers itself', async () => {
    const hangsUp = createServer((socket) => socket.once('data', () => socket.end()));
    expect(await reason(await listen(hangsUp))).toMatch(/without an answer .* must pass WebSocket/);
    const answers = createHttp((_, response) => response.writeHead(415).end());
    expect(await reason(await listen(answers))).toMatch(/HTTP 415; .* must pass WebSocket/);
  });

  it('names an endpoint that accepts the connection and then does not answer', async () => {
    const frozen = await listen(createServer());
    expect(await reason(frozen)).toBe(`${frozen} has not answered the handshake in time`);
  });

  it('keeps the whole advice of a member, and marks a reason that it cuts', async () => {
    const saying = (text: string) => listen(createHttp((_, response) => response.writeHead(503).end(text)));
    expect(await reason(await saying(`${'word '.repeat(70)}end`))).toMatch(/ end\)$/);
    expect(await reason(await saying('word '.repeat(1000)))).toMatch(/\.\.\.\)$/);
  });

  it('has the reason that a member gives', async () => {
    const standby = createHttp((_, response) => response.writeHead(503).end('it knows no member\n'));
    expect(await reason(await listen(standby))).toMatch(/HTTP 503 \(it knows no member\)$/);
  });

  it.skipIf(lacks('openssl')).each(['TLSv1.2', 'TLSv1.3'] as const)(
    'suggests that the client certificate was refused, in %s',
    async (maxVersion) => {
      const address = await listen(createHttps({ ...certificate(), requestCert: true, maxVersion }));
      expect(await reason(`https://${address}`, { ...certificate(), rejectUnauthorized: false })).toMatch(
        /probably refused the client certificate/,
      );
    },
  );

  it('diagnoses https to a port without TLS', async () => {
    expect(await reason(`https://${await listen(createHttp())}`)).toMatch(/does not serve TLS; write it with http:/);
  });

  it.skipIf(lacks('openssl'))('diagnoses http to a TLS port, even one that requires a client certificate', async () => {
    const own = certificate();
    for (const more of [{}, { requestCert: true, maxVersion: 'TLSv1.2' as const }]) {
      expect(await reason(await listen(createHttps({ ...own, ...more })))).toMatch(/serves TLS; write it with https:/);
    }
    const demanding = await listen(createHttps({ ...own, requestCert: true }));
    expect(await reason(`https://${demanding}`, { rejectUnauthorized: false })).toMatch(
      /refused the TLS connection: certificate required; check the client's certificate$/,
    );
    const grpcOnly = await listen(createTls({ ...own, ALPNProtocols: ['h2'] }, (socket) => socket.resume().end()));
    expect(await reason(`https://${grpcOnly}`, { rejectUnauthorized: false })).toMatch(/must pass WebSocket/);
  });
});

describe.skipIf(lacks('openssl') || process.platform === 'win32')('a unix socket', () => {
  it.each(['unix', 'unixs'])('is reached by %s://', async (scheme) => {
    await using cluster = await FakeCluster.start(1);
    const pass = (socket: Socket): void => {
      const member = connect(cluster.member(0).port, '127.0.0.1').on('error', () => {});
      socket
        .on('error', () => {})
        .pipe(member)
        .pipe(socket);
    };
    const server = scheme === 'unix' ? createServer(pass) : createTls(certificate(), pass);
    const endpoint = `${scheme}://${await listen(server, join(folder(), 'a:b.sock'))}`;
    await using client = new Client({ endpoints: [endpoint], tls: { rejectUnauthorized: false } });
    await client.put('a', '1');
    expect((await client.get('a')).kv?.text()).toBe('1');
    if (scheme === 'unixs') expect(await reason(endpoint)).toMatch(/certificate/);
  });
});

it('a refused handshake leaves no socket open when gRPC takes over', async () => {
  const server = createServer();
  await using client = new Client({ endpoints: [await listen(server)] }, { dialTimeoutMs: 600_000 });
  client.get('k').catch(() => {});
  const [socket] = await once(server, 'connection');
  await once(socket, 'data');
  socket.on('error', () => {});
  socket.write('HTTP/1.1 415 Unsupported\r\nConnection: keep-alive\r\nContent-Length: 0\r\n\r\n');
  await expect.poll(() => socket.destroyed).toBe(true);
});
