/**
 * TLS 1.3 with a pre-shared key that is derived from a secret (RFC 8446, section 2.2). Each side proves that it has the
 * key, and no certificate is needed. No byte of the application is sent or delivered before the handshake.
 */
import type { Socket, TcpNetConnectOpts } from 'node:net';
import { connect, createSecureContext, createServer, type Server, type TLSSocket } from 'node:tls';
import { SecretRing } from './secret-ring.js';

const TLS = {
  minVersion: 'TLSv1.3',
  // OpenSSL takes such a key only for suites with SHA-256.
  ciphers: 'TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256',
  // A system may prefer P-384, whose handshake takes several times as long. Machines without a leader make many.
  ecdhCurve: 'X25519:P-256:P-384',
} as const;
export const HANDSHAKE_MS = 5000;
const WARNING_INTERVAL_MS = 10_000;

/** The `code` of the error of a connection whose handshake has failed. */
export const HandshakeFailure = {
  /** The other side has refused one secret; the next connection offers another. */
  NextSecret: 'next-secret',
  OtherSecret: 'other-secret',
  NoTls: 'no-tls',
} as const;

interface SecretTlsOptions {
  /** Two programs with different purposes cannot connect, even if they have the same secret. */
  readonly purpose: string;
  /** At least one, in the order in which they are offered. */
  readonly secrets: readonly (string | Uint8Array)[];
}

export class SecretTls {
  readonly #logger: { warn(fields: object, text: string): void };
  readonly #ring: SecretRing;
  /** It trusts no CA: a server that shows a certificate in place of the key is refused. */
  readonly #clientContext = createSecureContext({ ...TLS, ca: [] });
  #quietUntilMs = 0;

  constructor(logger: { warn(fields: object, text: string): void }, { purpose, secrets }: SecretTlsOptions) {
    this.#logger = logger;
    this.#ring = new SecretRing(purpose, secrets);
  }

  /** `protocols` are the names for ALPN. `onSocket` gets each connection that has proved a secret. */
  createServer(protocols: readonly string[], onSocket: (socket: TLSSocket) => void): Server {
    const retrying = new WeakSet<Socket>();
    const pskCallback = (socket: Socket, identity: string): Buffer => {
      if (this.#ring.expectsRetry(identity)) retrying.add(socket);
      return this.#ring.keyFor(identity);
    };
    const options = { ...TLS, pskCallback, ALPNProtocols: [...protocols], handshakeTimeout: HANDSHAKE_MS };
    return createServer({ ...options, noDelay: true }, onSocket).on(
      'tlsClientError',
      (error: NodeJS.ErrnoException, socket) => {
        if (error.code === 'ERR_SSL_BINDER_DOES_NOT_VERIFY' && !retrying.has(socket))
          this.#warnOfSecret(socket.remoteAddress);
        socket.destroy();
      },
    );
  }

  connect({ host, port, lookup }: TcpNetConnectOpts, protocol: string): TLSSocket {
    const address = `${host}:${port}`;
    const { identity, psk, accepted, refused } = this.#ring.offer(address);
    const socket = connect({
      ...{ host, port: Number(port), lookup, secureContext: this.#clientContext, ALPNProtocols: [protocol] },
      pskCallback: () => ({ psk, identity }),
      checkServerIdentity: () => new Error('it does not know the secret'),
      rejectUnauthorized: true,
    });
    // If a write is waiting, the code is only EPROTO. The text depends on the version of OpenSSL.
    socket.once('secureConnect', accepted).prependOnceListener('error', (error) => {
      if (/wrong version number|packet length too long/.test(error.message)) {
        const message = 'it does not encrypt its connections';
        Object.assign(error, { code: HandshakeFailure.NoTls, message });
      } else if (/alert (illegal parameter|decrypt error)/.test(error.message)) {
        const code = refused() ? HandshakeFailure.NextSecret : HandshakeFailure.OtherSecret;
        Object.assign(error, { code, message: 'it has another secret' });
        if (code === HandshakeFailure.OtherSecret) this.#warnOfSecret(address);
      }
    });
    return socket.setNoDelay(true);
  }

  /** Logs a refused connection, unless another one was logged shortly before. */
  warn(code: string, address: string | undefined, text: string): void {
    if (performance.now() < this.#quietUntilMs) return;
    this.#quietUntilMs = performance.now() + WARNING_INTERVAL_MS;
    this.#logger.warn({ code, address }, text);
  }

  #warnOfSecret(address: string | undefined): void {
    this.warn('wrong-secret', address, 'a connection was refused, since the other side has another secret');
  }
}
