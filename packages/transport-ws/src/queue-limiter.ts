/**
 * Sends a copy without filling the network's queues. TCP fills the queue before a narrow link, however long that queue
 * is, and heartbeats then wait in it. This class sends messages in pieces, each followed by a ping. It keeps as many bytes
 * unanswered as were answered within the last round trip plus the allowed delay. The link stays busy, and the queue
 * stays near that delay.
 */
import type { WebSocket } from 'ws';
import { MAX_FRAGMENTS } from './socket.js';

/** About what TCP itself sends before the first answer. */
const MIN_WINDOW_BYTES = 16 * 1024;
const PIECES_PER_WINDOW = 4;
/**
 * The round trip without a queue is measured again at this interval, since routes and other traffic change. All streams
 * of a process pause for it at the same moment, so that none measures the queue of another.
 */
const MEASURE_INTERVAL_MS = 10_000;
/** A measurement sends pings one after the other. The first waits for the queue to drain, and the second finds none. */
const PROBES = 2;
/** A ping holds two doubles: the bytes sent before it, and its time. Those of `KeepAlive` have another length. */
const PING_BYTES = 16;

interface Waiting {
  readonly message: Buffer;
  readonly onSent: (() => void) | undefined;
  readonly onWritten: (() => void) | undefined;
  offset: number;
}

export interface QueueLimiterDeps {
  readonly ws: WebSocket;
  readonly now: () => number;
  /** How long data may wait in the network now, in milliseconds. Infinity sends everything at once. */
  readonly maxDelayMs: () => number;
}

export class QueueLimiter {
  /** The bytes that `send` has accepted, and that are not passed to the socket yet. */
  waitingBytes = 0;
  readonly #deps: QueueLimiterDeps;
  #waiting: Waiting[] = [];
  // answeredBytes <= sentBytes
  #sentBytes = 0;
  #answeredBytes = 0;
  /** The recent answers, oldest first, each with the bytes that had been answered before it. */
  #answers: { readonly atMs: number; readonly before: number }[] = [];
  /** The number of the interval in which `#leastMs` is measured. */
  #interval = -1;
  #leastMs = Number.POSITIVE_INFINITY;
  /** The shortest round trip of the latest interval that has an answer. */
  #roundTripMs = 0;
  /** The pings of the running measurement that are not answered yet, and when the latest was sent. */
  #probesLeft = 0;
  #probedAtMs = 0;
  /** The window before the latest measurement. */
  #windowBeforeBytes = 0;

  constructor(deps: QueueLimiterDeps) {
    this.#deps = deps;
    deps.ws.on('pong', (data) => this.#onPong(data));
  }

  /** Calls `onSent` when the last piece is passed to the socket, and `onWritten` when the message may be reused. */
  send(message: Buffer, onSent?: () => void, onWritten?: () => void): void {
    this.#waiting.push({ message, onSent, onWritten, offset: 0 });
    this.waitingBytes += message.length;
    if (this.#waiting.length === 1) this.#sendPieces();
  }

  #sendPieces(): void {
    const { ws, maxDelayMs } = this.#deps;
    if (ws.readyState !== ws.OPEN) return;
    const windowBytes = this.#windowBytes(maxDelayMs());
    let finished = 0;
    while (finished < this.#waiting.length && this.#sentBytes - this.#answeredBytes < windowBytes) {
      if (this.#sendPiece(this.#waiting[finished] as Waiting, windowBytes)) finished += 1;
    }
    if (finished > 0) this.#waiting = this.#waiting.slice(finished);
  }

  /** Returns true after the message's last piece. */
  #sendPiece(waiting: Waiting, windowBytes: number): boolean {
    const { message, offset, onSent, onWritten } = waiting;
    const pieceBytes = Math.ceil(Math.max(windowBytes / PIECES_PER_WINDOW, message.length / (MAX_FRAGMENTS - 1)));
    const end = Math.min(message.length, offset + pieceBytes);
    const fin = end === message.length;
    this.#deps.ws.send(message.subarray(offset, end), { binary: true, fin }, fin ? onWritten : undefined);
    waiting.offset = end;
    this.waitingBytes -= end - offset;
    this.#sentBytes += end - offset;
    this.#ping();
    if (fin) onSent?.();
    return fin;
  }

  /** The most bytes that may be unanswered; 0 during a measurement. */
  #windowBytes(maxDelayMs: number): number {
    if (maxDelayMs === Number.POSITIVE_INFINITY) {
      this.#answers = [];
      return maxDelayMs;
    }
    if (this.#probesLeft > 0) return 0;
    const nowMs = this.#deps.now();
    const spanMs = this.#roundTripMs + maxDelayMs;
    this.#answers = this.#answers.filter(({ atMs }) => atMs > nowMs - spanMs);
    const answered = this.#answeredBytes - (this.#answers[0]?.before ?? this.#answeredBytes);
    const interval = Math.floor(nowMs / MEASURE_INTERVAL_MS);
    if (interval !== this.#interval) {
      this.#interval = interval;
      this.#windowBeforeBytes = answered;
      this.#leastMs = Number.POSITIVE_INFINITY;
      this.#probe(PROBES);
      return 0;
    }
    // The pause of a measurement leaves a gap in the answers.
    const hasGap = nowMs < this.#probedAtMs + 2 * this.#roundTripMs + spanMs;
    return Math.max(MIN_WINDOW_BYTES, answered, hasGap ? this.#windowBeforeBytes : 0);
  }

  #probe(probesLeft: number): void {
    this.#probesLeft = probesLeft;
    if (probesLeft === 0) return;
    this.#probedAtMs = this.#deps.now();
    this.#ping();
  }

  #ping(): void {
    const payload = Buffer.allocUnsafe(PING_BYTES);
    payload.writeDoubleBE(this.#sentBytes, 0);
    payload.writeDoubleBE(this.#deps.now(), 8);
    this.#deps.ws.ping(payload);
  }

  #onPong(payload: Buffer): void {
    if (payload.length !== PING_BYTES) return;
    const atMs = this.#deps.now();
    const [bytes, sentAtMs] = [payload.readDoubleBE(0), payload.readDoubleBE(8)];
    if (!(bytes >= this.#answeredBytes && bytes <= this.#sentBytes && sentAtMs <= atMs)) return;
    this.#answers.push({ atMs, before: this.#answeredBytes });
    this.#answeredBytes = bytes;
    this.#leastMs = Math.min(this.#leastMs, atMs - sentAtMs);
    this.#roundTripMs = this.#leastMs;
    if (this.#probesLeft > 0 && sentAtMs >= this.#probedAtMs) this.#probe(this.#probesLeft - 1);
    if (this.#waiting.length > 0) this.#sendPieces();
  }
}
