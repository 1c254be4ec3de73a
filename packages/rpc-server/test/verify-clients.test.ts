// A refused client reaches no handler, on either kind of port, even if its request arrives with the end of the handshake.
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import type { AddressInfo, Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { Authority, type KeyPair, lacks } from '@understudy/testbed';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createHttpServer } from '../src/http/http-server.js';
import { onWebSocket } from '../src/http/websocket-upgrades.js';
import {
  CLIENT_PORT_TIMEOUTS,
  type ConnectionHandlers,
  createDetectingServer,
  createHttp1,
} from '../src/port/protocol-detection.js';
import type { TlsFiles } from '../src/tls/load-tls-files.js';
import { TlsCertificates } from '../src/tls/tls-certificates.js';

const GET = 'GET / HTTP/1.1\r\nHost: a\r\n\r\n';
const upgradeTo = (name: string): string =>
  `GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: ${name}\r\n\r\n`;
const HTTP1 = [GET, upgradeTo('websocket'), upgradeTo('h2c')];

const PORTS = {
  client: {
    requests: [...HTTP1, 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'],
    create(handlers: ConnectionHandlers, tls: TlsCertificates): Server {
      const http1 = createHttp1(handlers, CLIENT_PORT_TIMEOUTS);
      onTestFinished(() => void http1.close());
      return createDetectingServer(http1, handlers, new Set(), CLIENT_PORT_TIMEOUTS, tls);
    },
  },
  peer: {
    requests: HTTP1,
    create(handlers: ConnectionHandlers, tls: TlsCertificates): Server {
      const server = createHttpServer({}, tls, handlers.onRequest);
      onWebSocket(server, handlers.onUpgrade);
      return server;
    },
  },
};

describe.skipIf(lacks('openssl'))('client certificates', () => {
  let directory: string;
  let ca: Authority;
  let otherCa: Authority;
  let alice: KeyPair;
  let refused: [KeyPair | null, RegExp][];

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'verify-clients-'));
    ca = new Authority(directory, 'trusted');
    otherCa = new Authority(directory, 'other');
    alice = ca.sign('alice', 'alice', { serial: 'A1' });
    refused = [
      [null, /has sent none/],
      [otherCa.sign('alice', 'untrusted'), /CN=alice.*no trusted CA/],
      [ca.sign('alice', 'expired', { days: -1 }), /CN=alice.*has expired/],
      [ca.sign('alice', 'usage', { extensions: ['extendedKeyUsage=serverAuth'] }), /not allow client authentication/],
      [ca.sign('alice', 'revoked', { serial: 'B2' }), /CN=alice.*is revoked, by the serial number B2/],
      [ca.sign('bob'), /CN=bob.*is not allowed/],
    ];
  });
  afterEach(() => void vi.useRealTimers());
  afterAll(() => rmSync(directory, { recursive: true }));

  describe.each([
    ['client', 'TLSv1.2'],
    ['client', 'TLSv1.3'],
    ['peer', 'TLSv1.2'],
    ['peer', 'TLSv1.3'],
  ] as const)('on the %s port with %s', (kind, maxVersion) => {
    async function serve(rules: Partial<TlsFiles>) {
      const log: string[] = [];
      const logger = { info: () => undefined, warn: (fields: object) => log.push(JSON.stringify(fields)) } as never;
      const files = { ...alice, trustedCaFile: ca.caFile, clientCertAuth: true, ciphers: '', ...rules };
      const tls = new TlsCertificates(files, '', logger);
      const handle = vi.fn((socket: NodeJS.ReadWriteStream) => void socket.resume().end('served'));
      const onRequest = ({ socket }: { socket: NodeJS.ReadWriteStream }): void => handle(socket);
      const server = PORTS[kind].create({ onRequest, onUpgrade: onRequest, onHttp2: handle }, tls);
      onTestFinished(() => {
        server.close();
        tls.stop();
      });
      await once(server.listen(0, '127.0.0.1'), 'listening');
      return { server, log, handle };
    }

    async function send(server: Server, pair: KeyPair | null, request = GET, session?: Buffer) {
      const { port } = server.address() as AddressInfo;
      const identity = pair && { cert: readFileSync(pair.certFile), key: readFileSync(pair.keyFile) };
      const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false, maxVersion, session, ...identity });
      const result = { received: '', resumed: false, session };
      socket.on('secureConnect', () => (result.resumed = socket.isSessionReused()));
      socket.on('session', (ticket) => (result.session = ticket));
      socket.on('data', (chunk) => (result.received += chunk));
      socket.on('error', () => socket.destroy()).write(request);
      await new Promise((resolve) => socket.on('close', resolve));
      return result;
    }

    it('are verified before any protocol is served, and the log has the address and the reason', async () => {
      const { server, log, handle } = await serve({ allowedCommonNames: ['alice'], crlFile: ca.revoke(['B2']) });
      for (const [pair, reason] of refused) {
        for (const request of PORTS[kind].requests) expect((await send(server, pair, request)).received).toBe('');
        await expect.poll(() => log.join('\n')).toMatch(reason);
      }
      expect(log.filter((line) => !line.includes('127.0.0.1'))).toEqual([]);
      expect(handle).not.toHaveBeenCalled();
      for (const request of PORTS[kind].requests) expect((await send(server, alice, request)).received).toBe('served');
    });

    it('with a bad chain are rejected by Node, even without our own checks', async () => {
      const { server, handle } = await serve({});
      server.removeAllListeners('secureConnection').on('secureConnection', handle);
      expect((await send(server, otherCa.sign('carol'))).received).toBe('');
      expect(handle).not.toHaveBeenCalled();
      expect(Object.hasOwn(server, 'emit')).toBe(false);
    });

    it('are refused if a check throws', async () => {
      const { server, log } = await serve({ allowedHosts: [null as never] });
      expect((await send(server, alice)).received).toBe('');
      expect(log.join()).toContain('could not be verified');
    });

    it.each(['expiry', 'the removal of their CA'])('do not outlive %s in a resumed session', async (event) => {
      const trustedCaFile = join(directory, 'changing.crt');
      copyFileSync(ca.caFile, trustedCaFile);
      const { server } = await serve({ trustedCaFile });
      const { session } = await send(server, alice);
      expect(await send(server, alice, GET, session)).toMatchObject({ received: 'served', resumed: true });
      if (event === 'expiry') vi.useFakeTimers({ toFake: ['Date'], now: new Date('2999-01-01') });
      else copyFileSync(otherCa.caFile, trustedCaFile);
      expect((await send(server, alice, GET, session)).received).toBe('');
    });

    it('do not outlive their revocation in a resumed session', async () => {
      const { server } = await serve({ crlFile: ca.revoke([]) });
      const { received, session } = await send(server, alice);
      expect(received).toBe('served');
      ca.revoke(['A1']);
      expect((await send(server, alice, GET, session)).received).toBe('');
    });
  });
});
