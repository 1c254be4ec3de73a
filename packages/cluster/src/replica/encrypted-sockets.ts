/** The connections of a replica that encrypts with its secret. They are plain only while `PlainTextRule` allows it. */

import { connect, createServer, type Server, type Socket, type TcpNetConnectOpts } from 'node:net';
import { MAX_REMEMBERED_ADDRESSES } from '../net/secret-ring.js';
import { HANDSHAKE_MS, HandshakeFailure, SecretTls } from '../net/secret-tls.js';
import { ENCRYPTION_REQUIRED } from '../peers/discovery.js';
import type { ReplicaConfig } from './options.js';
import { PlainTextRule } from './plain-text-rule.js';

/** In the refusal of plain text: whether a member refuses. A machine with another secret can learn nothing else. */
export const IS_MEMBER_HEADER = 'understudy-is-member';

const PROTOCOL = 'understudy-replica';
/** The first byte of a TLS handshake. No HTTP request begins with it. */
const TLS_RECORD = 0x16;
const REFUSAL = `HTTP/1.1 ${ENCRYPTION_REQUIRED} Upgrade Required\r\n`;
const REFUSED = 'a connection in plain text was refused: the other machine has tls: false, or runs an earlier release';

export class EncryptedSockets {
  readonly rule: PlainTextRule;
  readonly #tls: SecretTls;
  /** The open connections in plain text, in both directions. */
  readonly #plain = new Set<Socket>();
  /** The addresses that speak no TLS, as far as is known. */
  readonly #plainAddresses = new Set<string>();
  /** All incoming connections, also those before the end of their handshake. */
  readonly #incoming = new Set<Socket>();

  constructor(config: ReplicaConfig) {
    this.#tls = new SecretTls(config.logger, { purpose: 'cluster', secrets: config.secrets });
    this.rule = new PlainTextRule(config, () => {
      this.#plainAddresses.clear();
      for (const socket of this.#plain) socket.destroy();
    });
  }

  /** Returns the server to bind. It passes each connection that it accepts on to `http`. */
  serve(http: Server, isMember: () => boolean): Server {
    const secure = this.#tls.createServer([PROTOCOL], (socket) => http.emit('connection', socket));
    const route = (socket: Socket, first: Buffer): void => {
      socket.setTimeout(0).pause().unshift(first);
      if (first[0] === TLS_RECORD) secure.emit('connection', socket);
      else if (this.rule.state === 'accepted') http.emit('connection', track(this.#plain, socket).resume());
      else this.#refuse(socket.resume(), isMember());
    };
    const gate = createServer({ noDelay: true }, (socket) => {
      track(this.#incoming, socket)
        .on('error', () => socket.destroy())
        .setTimeout(HANDSHAKE_MS, () => socket.destroy())
        .once('data', (first: Buffer) => route(socket, first));
    });
    // From this event on, an HTTP server keeps track of its connections and their timeouts.
    return gate.once('listening', () => http.emit('listening'));
  }

  /** The first connection to a machine without TLS fails, and makes the next one plain if the rule allows it. */
  connect(to: TcpNetConnectOpts): Socket {
    const address = `${to.host}:${to.port}`;
    if (this.#plainAddresses.has(address)) return this.#connectPlain(to, () => this.#plainAddresses.delete(address));
    return this.#tls.connect(to, PROTOCOL).once('error', ({ code }: NodeJS.ErrnoException) => {
      if (code !== HandshakeFailure.NoTls || this.rule.state === 'refused') return;
      if (this.#plainAddresses.size >= MAX_REMEMBERED_ADDRESSES) this.#plainAddresses.clear();
      this.#plainAddresses.add(address);
    });
  }

  close(): void {
    for (const socket of this.#incoming) socket.destroy();
  }

  /** `forget` is called if the machine may have been upgraded, or has begun to refuse plain text. */
  #connectPlain({ host, port, lookup }: TcpNetConnectOpts, forget: () => void): Socket {
    return track(this.#plain, connect({ host, port: Number(port), lookup, noDelay: true }))
      .once('error', forget)
      .once('data', (first: Buffer) => {
        if (first.toString('latin1', 0, REFUSAL.length) === REFUSAL) forget();
      });
  }

  #refuse(socket: Socket, isMember: boolean): void {
    this.#tls.warn('plain-text', socket.remoteAddress, REFUSED);
    const headers = `${IS_MEMBER_HEADER}: ${isMember}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`;
    socket.end(REFUSAL + headers, () => socket.destroy());
  }
}

function track(open: Set<Socket>, socket: Socket): Socket {
  open.add(socket);
  return socket.once('close', () => open.delete(socket));
}
