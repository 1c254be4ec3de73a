/** Logs why the server closed a client's connection for what the client did: the client itself may not log it. */
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Logger } from './logger.js';

/** A client may reconnect at once and do the same again. */
const QUIET_MS = 1000;

export class AbuseLog {
  readonly #logger: Logger;
  readonly #text: string;
  #loggedMs = Number.NEGATIVE_INFINITY;
  #suppressed = 0;

  constructor(logger: Logger, text = 'closed the connection of a client that broke the protocol') {
    this.#text = text;
    this.#logger = logger;
  }

  /** Writes at most one line a second, with the number of lines that were left out before it. */
  log(client: string, reason: string): void {
    const now = performance.now();
    if (now - this.#loggedMs < QUIET_MS) {
      this.#suppressed += 1;
      return;
    }
    const more = this.#suppressed === 0 ? {} : { othersBefore: this.#suppressed };
    this.#logger.warn({ client, reason, ...more }, this.#text);
    this.#loggedMs = now;
    this.#suppressed = 0;
  }
}

/** To be called while the connection is open. */
export function addressOf(socket: Duplex): string {
  return socket instanceof Socket ? `${socket.remoteAddress}:${socket.remotePort}` : 'unknown';
}
