/**
 * Lets a WebSocket message arrive only once the budget has memory for its stated length. A message may hold many calls,
 * so it cannot be refused: the socket is not read until then. A connection has one message under way and holds nothing
 * of it while it waits, so no two connections wait for each other.
 */
import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { Area } from '../memory/areas.js';
import { Arrival } from '../memory/arrival.js';
import { CallAccount } from '../memory/call-account.js';
import { memoryOf } from '../memory/client-memory.js';
import type { ConnectionMemory } from '../memory/connection-memory.js';
import { PROTOBUF_FACTOR, TINY_MESSAGE_BYTES } from '../memory/costs.js';
import { discardInput } from './closing-response.js';
import { WebSocketBoundary } from './websocket-boundary.js';

/** What Node has read from a socket by the time that it is paused. */
const PAUSED_BYTES = 192 * 1024;
const CLOSE_TRY_AGAIN_LATER = 1013;

export class WebSocketIntake {
  readonly connection: ConnectionMemory;
  readonly #socket: WebSocket;
  readonly #raw: Duplex;
  readonly #maxMessageBytes: number;
  readonly #boundary = new WebSocketBoundary('client');
  /** Null between messages. */
  #message: { readonly account: CallAccount; readonly arrival: Arrival } | null = null;
  #isWaiting = false;
  #isPaused = false;

  /** To be created before any listener for the messages of `socket`. */
  constructor(socket: WebSocket, raw: Duplex, maxMessageBytes: number) {
    this.connection = memoryOf(raw);
    this.#socket = socket;
    this.#raw = raw;
    this.#maxMessageBytes = maxMessageBytes;
    // This runs after the messages that the chunk completes.
    raw.on('data', (chunk: Buffer) => this.#received(chunk));
    socket.on('message', () => this.#end()).on('close', () => this.#end());
  }

  /** Whether the socket is not read for lack of memory. */
  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** Whether the owner has paused the socket. */
  get isPaused(): boolean {
    return this.#isPaused;
  }

  pause(): void {
    this.#isPaused = true;
    this.#socket.pause();
  }

  resume(): void {
    this.#isPaused = false;
    if (!this.#isWaiting) this.#socket.resume();
  }

  #received(chunk: Buffer): void {
    this.connection.budget.pace.received();
    this.#boundary.push(chunk);
    const length = Math.min(this.#boundary.messageBytes, this.#maxMessageBytes);
    if (length <= TINY_MESSAGE_BYTES || this.#isWaiting) return;
    if (this.#message === null) {
      const account = new CallAccount(this.connection);
      this.#message = { account, arrival: new Arrival(account) };
    }
    const { account, arrival } = this.#message;
    const bytes = PROTOBUF_FACTOR * length;
    if (arrival.needs(bytes)) return;
    if (this.connection.budget.admits(this.connection, Area.paused, PAUSED_BYTES, true))
      void this.#wait(arrival, bytes);
    else this.#refuse(account);
  }

  async #wait(arrival: Arrival, bytes: number): Promise<void> {
    const { connection } = this;
    connection.budget.add(connection, Area.paused, PAUSED_BYTES);
    this.#isWaiting = true;
    this.#socket.pause();
    await arrival.wait(bytes).catch(() => undefined);
    connection.budget.add(connection, Area.paused, -PAUSED_BYTES);
    if (this.#message?.arrival !== arrival) arrival.end();
    this.#isWaiting = false;
    if (!this.#isPaused) this.#socket.resume();
  }

  /** The rest is discarded, so that the client can read the reason. */
  #refuse(account: CallAccount): void {
    this.#socket.close(CLOSE_TRY_AGAIN_LATER, account.refusal().text);
    discardInput(this.#raw.removeAllListeners('data'));
    this.#raw.end();
  }

  #end(): void {
    if (this.#message === null) return;
    this.#message.arrival.end();
    this.#message.account.release();
    this.#message = null;
  }
}
