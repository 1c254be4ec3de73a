/**
 * Pings a silent socket, measures round trips, and reports if the other side is silent or no longer reads. liveness.ts has
 * the rules.
 */
import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import type { Channel } from './channel.js';
import type { Environment } from './environment.js';
import { Liveness } from './liveness.js';
import { bytesRead, bytesWritten } from './socket.js';

/** A socket that is not silent is pinged once in so many intervals, to measure the round trip. */
const MEASURE_INTERVALS = 10;
/** If the ping timeout is shorter than this many intervals, a ping is sent in every interval. */
const PATIENT_INTERVALS = 3;

export interface KeepAliveHandlers {
  /** A ping or pong arrived. */
  heard(): void;
  /** Whether the queue refused frames and is still long. */
  isFull(): boolean;
  dead(cause: 'ping-timeout' | 'back-pressure'): void;
  /** A ping was answered. */
  answered?(durationMs: number): void;
}

export class KeepAlive {
  readonly #env: Environment;
  readonly #ws: WebSocket;
  readonly #handlers: KeepAliveHandlers;
  readonly #liveness: Liveness;
  readonly #endPings: () => void;
  readonly #socket: Duplex;
  #bytesRead = 0;
  #bytesWritten = 0;
  /** A whole message, ping or pong has arrived since the last look. */
  #heard = false;
  /** Intervals since the last ping. A ping is due when they reach `#mostUnmeasured`. */
  #unmeasured = 0;
  readonly #mostUnmeasured: number;
  readonly #payload = Buffer.alloc(4);
  #sequence = 0;
  /** When the ping with number `#sequence` was sent; -1 if it was answered. */
  #sentAt = -1;
  /** Callbacks that wait for the next ping to be sent, and those that wait for the answer to the last one. */
  #challenges: (() => void)[] = [];
  #challenged: (() => void)[] = [];

  /** A snapshot begins again from zero, so its stream waits out a silence for as long as that would take. */
  constructor(env: Environment, { ws, socket, hello }: Channel, handlers: KeepAliveHandlers) {
    this.#env = env;
    this.#ws = ws;
    this.#socket = socket;
    this.#handlers = handlers;
    const { pingIntervalMs, pingTimeoutMs, backPressureTimeoutMs, snapshotIdleTimeoutMs } = env.options;
    const timeoutIntervals = Math.ceil(pingTimeoutMs / pingIntervalMs);
    this.#liveness = new Liveness(
      timeoutIntervals,
      Math.ceil(backPressureTimeoutMs / pingIntervalMs),
      hello.stream === 'snapshot' ? Math.ceil(snapshotIdleTimeoutMs / pingIntervalMs) : 0,
    );
    this.#mostUnmeasured = timeoutIntervals < PATIENT_INTERVALS ? 1 : MEASURE_INTERVALS;
    ws.on('pong', this.#onPong);
    ws.on('ping', this.#onPing);
    this.#endPings = env.pings.add(() => this.#look());
    this.#ping();
  }

  get rttMs(): number | null {
    return this.#liveness.rttMs;
  }

  heard(): void {
    this.#heard = true;
  }

  /** Calls back when a ping that is sent after this call is answered. */
  challenge(answered: () => void): void {
    this.#challenges.push(answered);
    this.#ping();
  }

  stop(): void {
    this.#endPings();
    this.#ws.off('pong', this.#onPong);
    this.#ws.off('ping', this.#onPing);
  }

  #look(): void {
    const heard = this.#heard;
    this.#heard = false;
    const waiting = this.#socket.writableLength;
    const read = this.#hasRead();
    const wrote = this.#hasWritten();
    if (read || heard) this.#liveness.heard();
    if (read && (!heard || !wrote || this.#mostUnmeasured === 1)) this.#sendKeepAlive(waiting);
    const verdict = this.#liveness.tick(waiting, this.#bytesWritten - waiting, this.#handlers.isFull());
    this.#unmeasured += 1;
    if (verdict !== 'alive') this.#handlers.dead(verdict);
    else if (!read || this.#unmeasured >= this.#mostUnmeasured) this.#ping();
  }

  #hasRead(): boolean {
    const before = this.#bytesRead;
    this.#bytesRead = bytesRead(this.#socket);
    return this.#bytesRead > before;
  }

  /** Whether bytes were written since the last check, including that check's own ping or pong. */
  #hasWritten(): boolean {
    const before = this.#bytesWritten;
    this.#bytesWritten = bytesWritten(this.#socket);
    return this.#bytesWritten > before;
  }

  /**
   * On a slow line, pings and pongs wait behind a long message, or behind many that the line has buffered. The receiver
   * sees bytes arriving, but the sender receives nothing meanwhile. So the receiver sends it a pong without a ping.
   */
  #sendKeepAlive(waiting: number): void {
    this.#handlers.heard();
    if (waiting === 0 && this.#ws.readyState === this.#ws.OPEN) this.#ws.pong();
  }

  #ping(): void {
    // One ping at a time: TCP loses none, and behind a long queue more would only pile up.
    if (this.#ws.readyState !== this.#ws.OPEN || this.#sentAt >= 0) return;
    this.#sequence = (this.#sequence + 1) >>> 0;
    this.#payload.writeUInt32BE(this.#sequence, 0);
    this.#sentAt = this.#env.clock.now();
    this.#unmeasured = 0;
    this.#challenged = this.#challenges;
    this.#challenges = [];
    this.#ws.ping(Buffer.from(this.#payload));
  }

  readonly #onPing = (): void => {
    this.heard();
    this.#handlers.heard();
  };

  readonly #onPong = (data: Buffer): void => {
    this.#onPing();
    if (this.#sentAt < 0 || data.length !== 4 || data.readUInt32BE(0) !== this.#sequence) return;
    const roundTripMs = this.#env.clock.now() - this.#sentAt;
    this.#liveness.sample(roundTripMs);
    this.#handlers.answered?.(roundTripMs);
    this.#sentAt = -1;
    for (const answered of this.#challenged) answered();
    this.#challenged = [];
    if (this.#challenges.length > 0) this.#ping();
  };
}
