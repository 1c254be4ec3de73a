/**
 * Pings of one connection, in both directions. A client that sends nothing for a long time is pinged, and disconnected
 * if it does not answer. One that pings too often is disconnected too, as by gRPC's own servers.
 */
import { MAX_TIMER_MS } from '@understudy/waiting';
import type { Http2Connection } from './http2-connection.js';
import { ErrorCode } from './http2-errors.js';

/**
 * The number of excess pings that ends the connection; without calls, one ping in two hours is allowed. Both as in
 * gRPC's servers.
 */
const MAX_PING_STRIKES = 2;
const IDLE_PING_MS = 2 * 60 * 60 * 1000;
/** Input only sets a flag, which is checked this often in each interval: a ping is late by at most one such part. */
const CHECKS = 10;

export interface KeepAliveOptions {
  /** The shortest interval between a client's pings, milliseconds. */
  readonly keepAliveMinTimeMs: number;
  /** Time without input after which a client is pinged, milliseconds; 0 never. */
  readonly keepAliveIntervalMs: number;
  /** How long it then has to answer, in milliseconds. */
  readonly keepAliveTimeoutMs: number;
}

export class KeepAlive {
  readonly #connection: Http2Connection;
  readonly #options: KeepAliveOptions;
  #lastPingMs = Number.NEGATIVE_INFINITY;
  #strikes = 0;
  #silentChecks = 0;
  /** Runs if silent clients are pinged. */
  readonly #silence: NodeJS.Timeout | null;
  /** Runs from a ping to the end of the time for its answer. */
  #deadline: NodeJS.Timeout | null = null;

  constructor(connection: Http2Connection, options: KeepAliveOptions) {
    this.#connection = connection;
    this.#options = options;
    const { keepAliveIntervalMs, keepAliveTimeoutMs } = options;
    // As in etcd, either of them turns it off.
    const pings = keepAliveIntervalMs > 0 && keepAliveTimeoutMs > 0;
    const checkMs = Math.min(Math.ceil(keepAliveIntervalMs / CHECKS), MAX_TIMER_MS);
    this.#silence = pings ? setInterval(() => this.#listen(), checkMs) : null;
  }

  stop(): void {
    if (this.#silence !== null) clearInterval(this.#silence);
    if (this.#deadline !== null) clearTimeout(this.#deadline);
  }

  /**
   * The client pinged. Clients that measure the round trip ping once per round trip while an answer arrives. So each
   * piece of an answer, not only a new answer, allows another ping.
   */
  pinged(hasCalls: boolean): void {
    const now = performance.now();
    const { output } = this.#connection;
    const allowedMs = hasCalls ? this.#options.keepAliveMinTimeMs : IDLE_PING_MS;
    if (output.answered) this.#strikes = 0;
    else if (now - this.#lastPingMs < allowedMs) this.#strikes += 1;
    output.answered = false;
    this.#lastPingMs = now;
    if (this.#strikes > MAX_PING_STRIKES) this.#connection.fail(ErrorCode.ENHANCE_YOUR_CALM, 'too_many_pings');
  }

  #listen(): void {
    const connection = this.#connection;
    // A client that has answered its ping is silent from then on, not from the end of its time.
    if (this.#deadline !== null && !connection.alive) return;
    clearTimeout(this.#deadline ?? undefined);
    this.#deadline = null;
    this.#silentChecks = connection.alive ? 0 : this.#silentChecks + 1;
    connection.alive = false;
    if (this.#silentChecks < CHECKS) return;
    // If this process was blocked, the answer may have arrived already: the socket is read before the client is
    // disconnected.
    this.#deadline = setTimeout(
      () => setImmediate(() => this.#judge()),
      Math.min(this.#options.keepAliveTimeoutMs, MAX_TIMER_MS),
    );
    connection.ping();
  }

  /** After a long answer on a slow connection, the pong arrives late, so any other input counts too. */
  #judge(): void {
    if (this.#deadline === null) return;
    this.#deadline = null;
    if (!this.#connection.alive) this.#connection.fail(ErrorCode.NO_ERROR, 'no answer to a ping');
  }
}
