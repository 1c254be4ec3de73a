/**
 * A WebSocket between two replicas, for everything but Raft. It begins with a `Handshake`. Every later frame is:
 *
 *   length of the message u32 | message, JSON | payload
 */

import { EventEmitter } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { type ClientOptions, WebSocket, WebSocketServer } from 'ws';
import type { Dial } from '../net/dial.js';
import { HandshakeFailure } from '../net/secret-tls.js';
import { Handshake, type HandshakeProgress } from './handshake.js';

export const MAX_PAYLOAD_BYTES = 16 * 1024 * 1024;
const SOCKET_OPTIONS = { perMessageDeflate: false, maxPayload: MAX_PAYLOAD_BYTES + 64 * 1024 } as const;
/** What the other side may send before it has proved a secret. */
const MAX_HANDSHAKE_BYTES = 1024;
const LENGTH_BYTES = 4;
const NO_PAYLOAD = new Uint8Array(0);
/** A connection ends after two whole intervals of silence, or after one without a completed handshake. */
const PING_INTERVAL_MS = 5000;

const INVALID_HANDSHAKE = 'the handshake is invalid';
export const OTHER_SECRET = 'the two machines have different secrets';

export type Upgrade = [request: IncomingMessage, socket: Duplex, head: Buffer];

export class Channel<Sent, Received> extends EventEmitter<{ message: [Received, Uint8Array]; close: [] }> {
  /** A caller replaces it for each secret that it tries. */
  #socket: WebSocket;
  readonly #pings = setInterval(() => this.#ping(), PING_INTERVAL_MS).unref();
  #phase: 'handshake' | 'open' | 'closed' = 'handshake';
  #unansweredPings = 0;
  readonly #opened = Promise.withResolvers<boolean>();
  /** True when the other side has proved the secret; false if the connection ended before. */
  readonly opened = this.#opened.promise;
  readonly #closed = Promise.withResolvers<string>();
  /** Resolves with the first reason. */
  readonly closed = this.#closed.promise;

  private constructor(socket: WebSocket) {
    super();
    this.#socket = socket;
  }

  static dial<Sent, Received>(
    url: string,
    secrets: readonly Uint8Array[],
    { tls, connect }: Dial,
  ): Channel<Sent, Received> {
    // The cast is sound: `ws` accepts any duplex stream.
    const options = { ...tls, ...SOCKET_OPTIONS, createConnection: connect } as ClientOptions;
    const newSocket = (): WebSocket => new WebSocket(url.replace(/^http/, 'ws'), options);
    const channel = new Channel<Sent, Received>(newSocket());
    channel.#call(secrets, newSocket);
    return channel;
  }

  /** Calls `onChannel` unless the request is not a valid upgrade. */
  static accept<Sent, Received>(
    upgrade: Upgrade,
    secrets: readonly Uint8Array[],
    onChannel: (channel: Channel<Sent, Received>) => void,
  ): void {
    const server = new WebSocketServer({ noServer: true, clientTracking: false, ...SOCKET_OPTIONS });
    server.handleUpgrade(...upgrade, (socket) => {
      const channel = new Channel<Sent, Received>(socket);
      const handshake = new Handshake('member', secrets, (frame) => socket.send(frame));
      channel.#listen(handshake, (reason) => channel.close(reason));
      channel.#begin(handshake, upgrade[1]);
      onChannel(channel);
    });
  }

  get isClosed(): boolean {
    return this.#phase === 'closed';
  }

  get bufferedBytes(): number {
    return this.#socket.bufferedAmount;
  }

  /** Returns false if nothing was sent, since the channel is not open. */
  send(message: Sent, payload: Uint8Array = NO_PAYLOAD): boolean {
    if (this.#phase !== 'open') return false;
    const json = Buffer.from(JSON.stringify(message));
    const frame = Buffer.concat([Buffer.alloc(LENGTH_BYTES), json, payload]);
    frame.writeUInt32LE(json.length);
    this.#socket.send(frame);
    return true;
  }

  close(reason: string): void {
    if (this.isClosed) return;
    this.#phase = 'closed';
    clearInterval(this.#pings);
    this.#opened.resolve(false);
    this.#closed.resolve(reason);
    this.#socket.terminate();
    this.emit('close');
  }

  /** A connection proves one secret, so each of `secrets` gets its own until one is accepted. */
  #call(secrets: readonly Uint8Array[], newSocket: () => WebSocket): void {
    const socket = this.#socket;
    const handshake = new Handshake('caller', secrets.slice(0, 1), (frame) => socket.send(frame));
    socket.once('upgrade', (response) => socket.once('open', () => this.#begin(handshake, response.socket)));
    this.#listen(handshake, (reason) => {
      if (socket !== this.#socket) return;
      // A refusal may be lost with its connection, so any end after the nonces counts as one.
      if (this.#phase !== 'handshake' || !handshake.hasNonces || secrets.length === 1) return this.close(reason);
      socket.removeAllListeners('message').terminate();
      this.#socket = newSocket();
      this.#call(secrets.slice(1), newSocket);
    });
  }

  #listen(handshake: Handshake, onEnd: (reason: string) => void): void {
    this.#socket
      .on('message', (frame: Buffer) => {
        this.#unansweredPings = 0;
        if (this.#phase === 'open') this.#deliver(frame);
        else if (this.#phase === 'handshake') this.#advance(handshake.receive(frame), onEnd);
      })
      .on('pong', () => {
        this.#unansweredPings = 0;
      })
      .on('error', ({ code, message }: NodeJS.ErrnoException) =>
        onEnd(code === HandshakeFailure.OtherSecret ? OTHER_SECRET : message || 'the connection failed'),
      )
      .on('close', () => onEnd('the connection closed'));
  }

  /** Counts the bytes of the connection, since `ws` reports a frame only when it has buffered all of it. */
  #begin(handshake: Handshake, connection: Duplex): void {
    let bytes = 0;
    const count = ({ length }: Buffer): void => {
      bytes += length;
      if (this.#phase !== 'handshake') connection.off('data', count);
      else if (bytes > MAX_HANDSHAKE_BYTES) this.close(INVALID_HANDSHAKE);
    };
    connection.on('data', count);
    handshake.begin();
  }

  #advance(progress: HandshakeProgress, onEnd: (reason: string) => void): void {
    if (progress === 'invalid') this.close(INVALID_HANDSHAKE);
    else if (progress === 'other-secret') onEnd(OTHER_SECRET);
    else if (progress === 'proven') {
      this.#phase = 'open';
      this.#opened.resolve(true);
    }
  }

  #deliver(frame: Buffer): void {
    try {
      const end = LENGTH_BYTES + frame.readUInt32LE();
      this.emit('message', JSON.parse(frame.toString('utf8', LENGTH_BYTES, end)), frame.subarray(end));
    } catch (error) {
      this.close(`a message is invalid: ${String(error)}`);
    }
  }

  #ping(): void {
    if (this.#phase !== 'open' || this.#unansweredPings >= 2) this.close('the other machine does not answer');
    else this.#socket.ping();
    this.#unansweredPings += 1;
  }
}
