/**
 * The one port between the copies, as a network for the server. It speaks TLS 1.3 with a pre-shared key that is derived
 * from the secret (RFC 8446, section 2.2): each side proves that it has the key, and no certificate is needed. ALPN says
 * whether a connection is for the server's peer side or its client side. Nothing reaches either before the handshake.
 */
import type { Server, Socket, TcpNetConnectOpts } from 'node:net';
import { connect, createSecureContext, createServer, type Server as TlsServer } from 'node:tls';
import type { Environment } from '@understudy/server';
import type { MemberOptions } from '../contracts/join-options.js';
import type { ClusterLogger } from '../contracts/logger.js';
import { KeyRing } from './key-ring.js';

type Network = Environment['network'];

const PEER = 'understudy-peer';
const CLIENT = 'understudy-client';
const TLS = {
  minVersion: 'TLSv1.3',
  // OpenSSL takes such a key only for suites with SHA-256.
  ciphers: 'TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256',
  // A system may prefer P-384, whose handshake takes several times as long. Copies without a leader make many.
  ecdhCurve: 'X25519:P-256:P-384',
} as const;
const HANDSHAKE_MS = 5000;
const WARNING_INTERVAL_MS = 10_000;

/** Without peers, no port is opened. */
export function sharedPort(
  system: Network,
  { peers, port, secret, previousSecret }: MemberOptions,
  logger: ClusterLogger,
): Network {
  const keys = new KeyRing(secret, previousSecret);
  const sides = new Map<unknown, Server>();
  const warn = limitedWarning(logger);
  const dial = dialler(keys, warn);
  return {
    ...system,
    connect: (options) => dial(options as TcpNetConnectOpts, PEER),
    connectAsClient: (options) => dial(options as TcpNetConnectOpts, CLIENT),
    async listen(server, address) {
      // The app's unix socket, or the client port that was asked for.
      if (address.path !== undefined) sides.set(CLIENT, server);
      if (address.port !== port) return system.listen(server, address);
      sides.set(PEER, server);
      if (peers.length === 0) return;
      const gate = createGate(keys, sides, warn);
      await system.listen(gate, address);
      server.once('close', () => gate.close());
      // From this event on, an HTTP server keeps track of its connections and their timeouts.
      server.emit('listening');
    },
  };
}

type Warn = (address: string | undefined) => void;

function createGate(keys: KeyRing, sides: ReadonlyMap<unknown, Server>, warn: Warn): TlsServer {
  const retrying = new WeakSet<Socket>();
  const pskCallback = (socket: Socket, identity: string): Buffer => {
    if (keys.expectsRetry(identity)) retrying.add(socket);
    return keys.keyFor(identity);
  };
  const options = { ...TLS, pskCallback, ALPNProtocols: [PEER, CLIENT], handshakeTimeout: HANDSHAKE_MS };
  const gate = createServer({ ...options, noDelay: true }, (socket) => {
    const side = sides.get(socket.alpnProtocol);
    if (side === undefined) socket.destroy();
    else side.emit('connection', socket);
  });
  return gate.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
    if (error.code === 'ERR_SSL_BINDER_DOES_NOT_VERIFY' && !retrying.has(socket)) warn(socket.remoteAddress);
    socket.destroy();
  });
}

function dialler(keys: KeyRing, warn: Warn): (to: TcpNetConnectOpts, side: string) => Socket {
  // It trusts no CA: a server that shows a certificate in place of the key is refused.
  const secureContext = createSecureContext({ ...TLS, ca: [] });
  return ({ host, port, lookup }, side) => {
    const address = `${host}:${port}`;
    const { identity, psk, refused } = keys.offer(address);
    const socket = connect({
      ...{ host, port: Number(port), lookup, secureContext, ALPNProtocols: [side] },
      pskCallback: () => ({ psk, identity }),
      checkServerIdentity: () => new Error('it does not know the secret'),
      rejectUnauthorized: true,
    });
    socket.prependListener('error', (error) => {
      // Which of the two alerts it is depends on the version of OpenSSL.
      if (!/alert (illegal parameter|decrypt error)/.test(error.message)) return;
      error.message = 'it has another secret';
      if (!refused()) warn(address);
    });
    return socket.setNoDelay(true);
  };
}

function limitedWarning(logger: ClusterLogger): Warn {
  let quietUntilMs = 0;
  return (address) => {
    if (performance.now() < quietUntilMs) return;
    quietUntilMs = performance.now() + WARNING_INTERVAL_MS;
    logger.warn({ address }, 'a connection was refused, since the other side has another secret');
  };
}
