/**
 * The callers for whom a standby may present its own certificate: those whose certificate it has verified, and local
 * apps on a port that was opened for them. All others reach the voters without one, as if they had dialled themselves.
 */
import { isIPv6 } from 'node:net';
import type { Duplex } from 'node:stream';
import { TLSSocket, Server as TlsServer } from 'node:tls';
import type { ClientBackend, Listen, TlsCertificates } from '@understudy/rpc-server';
import { isLoopback } from '../net/address-kinds.js';

export class TrustedCallers {
  readonly #localApps = new WeakSet<Duplex>();
  /** Whether a port for local apps is open. */
  hasLocalApps = false;

  /** Like `listen`, and trusts the connections to a Unix socket, and to a plain port that is bound to loopback. */
  notingLocalApps(listen: Listen): Listen {
    return (server, address) => {
      const { host, path } = address;
      const isPlain = !(server instanceof TlsServer);
      if (path !== undefined || (isPlain && isLoopback(`http://${isIPv6(host) ? `[${host}]` : host}:0`))) {
        this.hasLocalApps = true;
        server.prependListener(isPlain ? 'connection' : 'secureConnection', (socket) => this.#localApps.add(socket));
      }
      return listen(server, address);
    };
  }

  /** Gives each connection to one of two backends, which share no connection to a member. */
  divide({ files }: TlsCertificates, trusted: ClientBackend, anonymous: ClientBackend): ClientBackend {
    const isVerified = (socket: Duplex): boolean =>
      files.trustedCaFile !== '' && socket instanceof TLSSocket && socket.authorized;
    const backendOf = (socket: Duplex): ClientBackend =>
      isVerified(socket) || this.#localApps.has(socket) ? trusted : anonymous;
    return {
      onRequest: (request, response) => backendOf(request.socket).onRequest(request, response),
      onUpgrade: (request, socket, head) => backendOf(socket).onUpgrade(request, socket, head),
      onHttp2: (socket) => backendOf(socket).onHttp2(socket),
      drain() {
        trusted.drain();
        anonymous.drain();
      },
      close() {
        trusted.close();
        anonymous.close();
      },
    };
  }
}
