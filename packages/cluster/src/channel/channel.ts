/**
 * A WebSocket between two replicas, for everything but Raft. Each side first sends a nonce. Then the caller proves that
 * it has the secret, by an HMAC of both nonces, and only then the member does. Every later frame is:
 *
 *   length of the message u32 | message, JSON | payload
 */

import { createHmac } from 'node:crypto';
import { EventEmitter } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { deferred } from '@understudy/waiting';
import { type ClientOptions, WebSocket, WebSocketServer } from 'ws';
import type { Dial } from '../net/dial.js';
import { includesProof, newChallenge } from '../peers/secret-proof.js';

export const MAX_PAYLOAD_BYTES = 16 * 1024 * 1024;
const SOCKET_OPTIONS = { perMessageDeflate: false, maxPayload: MAX_PAYLOAD_BYTES + 64 * 1024 } as const;
const LENGTH_BYTES = 4;
const NO_PAYLOAD = new Uint8Array(0);
/** A connection ends after two whole intervals of silence, or after one without a completed handshake. */
const PING_INTERVAL_MS = 5000;

export const OTHER_SECRET = 'the two machines have different secrets';

export type Upgrade = [request: IncomingMessage, socket: Duplex, head: Buffer];
type Side = 'caller' | 'member';

export class Channel<Sent, Received> extends EventEmitter<{ message: [Received, Uint8Array]; close: [] }> {
  readonly #socket: WebSocket;
  readonly #secret: Uint8Array;
  readonly #side: Side;
  readonly #nonce = newChallenge();
  readonly #pings = setInterval(() => this.#ping(), PING_INTERVAL_MS).unref();
  #otherNonce: Uint8Array | null = null;
  #phase: 'handshake' | 'open' | 'closed' = 'handshake';
  #unansweredPings = 0;
  readonly #opened = deferred<boolean>();
  /** True when the other side has proved the secret; false if the connection ended before. */
  readonly opened = this.#opened.promise;
  readonly #closed = deferred<string>();
  /** Resolves with the first reason. */
  readonly closed = this.#closed.promise;

  private constructor(socket: WebSocket, secret: Uint8Array, side: Side) {
    super();
    this.#socket = socket;
    this.#secret = secret;
    this.#side = side;
    socket.on('message', (frame: Buffer) => this.#receive(frame));
    socket.on('pong', () => {
      this.#unansweredPings = 0;
    });
    socket.on('error', (error) => this.close(error.message || 'the connection failed'));
    socket.on('close', () => this.close('the connection closed'));
    if (side === 'member') socket.send(this.#nonce);
    else socket.on('open', () => socket.send(this.#nonce));
  }

  static dial<Sent, Received>(url: string, secret: Uint8Array, { tls, connect }: Dial): Channel<Sent, Received> {
    // The cast is sound: `ws` accepts any duplex stream.
    const options = { ...tls, ...SOCKET_OPTIONS, createConnection: connect } as ClientOptions;
    return new Channel(new WebSocket(url.replace(/^http/, 'ws'), options), secret, 'caller');
  }

  /** Calls `onChannel` unless the request is not a valid upgrade. */
  static accept<Sent, Received>(
    upgrade: Upgrade,
    secret: Uint8Array,
    onChannel: (channel: Channel<Sent, Received>) => void,
  ): void {
    const server = new WebSocketServer({ noServer: true, clientTracking: false, ...SOCKET_OPTIONS });
    server.handleUpgrade(...upgrade, (socket) => onChannel(new Channel(socket, secret, 'member')));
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

  #receive(frame: Buffer): void {
    this.#unansweredPings = 0;
    if (this.#phase === 'handshake') this.#shakeHands(frame);
    else if (this.#phase === 'open') this.#deliver(frame);
  }

  #shakeHands(frame: Buffer): void {
    if (this.#otherNonce === null) {
      this.#otherNonce = frame;
      if (frame.length !== this.#nonce.length) this.close('the handshake is invalid');
      else if (this.#side === 'caller') this.#socket.send(this.#proof('caller', frame, this.#nonce));
      return;
    }
    const other = this.#side === 'caller' ? 'member' : 'caller';
    const isProven = includesProof([frame], this.#proof(other, this.#nonce, this.#otherNonce));
    // An empty proof tells the caller why it is refused.
    if (this.#side === 'member')
      this.#socket.send(isProven ? this.#proof('member', this.#otherNonce, this.#nonce) : NO_PAYLOAD);
    if (isProven) {
      this.#phase = 'open';
      this.#opened.resolve(true);
    } else this.close(OTHER_SECRET);
  }

  #proof(prover: Side, challenge: Uint8Array, nonce: Uint8Array): Buffer {
    return createHmac('sha256', this.#secret)
      .update(`understudy channel ${prover}`)
      .update(challenge)
      .update(nonce)
      .digest();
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
