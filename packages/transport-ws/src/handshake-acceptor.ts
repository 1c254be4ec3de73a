/**
 * The server side of handshakes: turns upgrade requests into WebSockets, limits the number of unfinished handshakes,
 * and hands finished ones on.
 */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import type { WebSocketServer } from 'ws';
import { type Environment, ignore } from './environment.js';
import { HandshakeResponder, type HandshakeResponderHandlers } from './handshake-responder.js';
import { CloseCode } from './protocol.js';
import { createUpgrader } from './socket.js';

const NO_CERTIFICATE =
  'a caller without a verified certificate was refused; the HTTPS server needs { requestCert: true, ca }, or the transport a secret';

export class HandshakeAcceptor {
  readonly #env: Environment;
  readonly #upgrader: WebSocketServer;
  readonly #handlers: HandshakeResponderHandlers;
  readonly #pending = new Set<HandshakeResponder>();
  #open = false;

  constructor(env: Environment, handlers: HandshakeResponderHandlers) {
    this.#env = env;
    this.#upgrader = createUpgrader(env.options);
    this.#handlers = {
      claim: (hello, answer) => handlers.claim(hello, answer),
      confirmed: (channel, answer) => {
        this.#pending.delete(answer);
        handlers.confirmed(channel, answer);
      },
      failed: (hello, answer) => {
        this.#pending.delete(answer);
        handlers.failed(hello, answer);
      },
    };
  }

  open(): void {
    this.#open = true;
  }

  close(): void {
    this.#open = false;
    for (const answer of [...this.#pending]) answer.drop(CloseCode.stopping, 'stopping');
  }

  /** False if the request is for another path; it was then not touched. */
  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): boolean {
    const path = (request.url ?? '').split('?', 1)[0];
    if (path !== this.#env.options.path) return false;
    const from = request.socket.remoteAddress ?? 'unknown';
    if (request.headers.origin !== undefined) {
      // Browsers always send this header, members never: a web page must not reach the peer port through a visitor's
      // browser.
      turnAway(socket, '403 Forbidden');
    } else if (this.#env.options.authentication === 'certificates' && !isCertified(request.socket)) {
      this.#env.unauthenticated('no-certificate', from, NO_CERTIFICATE);
      turnAway(socket, '403 Forbidden');
    } else if (!this.#open || this.#pending.size >= this.#env.options.maxPendingHandshakes) {
      turnAway(socket, '503 Service Unavailable');
    } else {
      this.#upgrader.handleUpgrade(request, socket, head, (ws) => {
        this.#env.track(ws);
        this.#pending.add(new HandshakeResponder(this.#env, ws, socket, from, this.#handlers));
      });
    }
    return true;
  }
}

/** A resumed session may count as authorized although the caller has never shown a certificate. */
function isCertified(socket: Duplex): boolean {
  return socket instanceof TLSSocket && socket.authorized && socket.getPeerX509Certificate() !== undefined;
}

function turnAway(socket: Duplex, status: string): void {
  socket.on('error', ignore);
  socket.end(`HTTP/1.1 ${status}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`, () => socket.destroy());
}
