/**
 * Limits how long all clients together keep a turn of the event loop busy. Node reads every socket that has data before it
 * runs a timer, and thousands may have some. So once the time is used, no socket is read until the next turn. The data
 * waits in the kernel meanwhile, where it costs the process nothing.
 */
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Logger } from '../calls/logger.js';
import { setReading } from '../node/private-fields.js';

/** Half of the default heartbeat interval. Ordinary load stays far below it. */
const INTAKE_MS = 50;
/** What it takes to close a connection and to cancel its calls. Node does that after all reads of the turn. */
const CLOSE_MS = 0.2;

export class IntakePace {
  readonly #logger: Logger | undefined;
  /** Each socket with the bytes that it had read at the end of the last round. */
  readonly #sockets = new Map<Duplex, number>();
  /** When the first data of this turn arrived; null if none has. */
  #sinceMs: number | null = null;
  /** The time of this turn is used, and no socket is read. */
  #isSuspended = false;
  /** A round lasts from a suspension to the next turn without one. In it, a socket is read in one turn only. */
  #isInRound = false;

  constructor(logger: Logger | undefined) {
    this.#logger = logger;
  }

  get connections(): number {
    return this.#sockets.size;
  }

  /** Paces the connection of a client, or one that a standby has opened for a client, until it closes. */
  add(socket: Duplex): void {
    if (socket.destroyed || this.#sockets.has(socket)) return;
    this.#sockets.set(socket, 0);
    socket.once('close', () => this.#sockets.delete(socket));
  }

  /** To be called before data of such a connection is handled. */
  received(): void {
    if (this.#sinceMs === null) {
      this.#sinceMs = performance.now();
      if (!this.#isInRound) setImmediate(this.#endTurn);
    } else if (!this.#isSuspended && performance.now() - this.#sinceMs > INTAKE_MS) {
      this.#isSuspended = true;
      for (const socket of this.#sockets.keys()) setReading(socket, false, this.#logger);
    }
  }

  /** To be called when a client has closed or reset its connection. */
  left(): void {
    if (this.#sinceMs !== null) this.#sinceMs -= CLOSE_MS;
    this.received();
  }

  readonly #endTurn = (): void => {
    const goesOn = this.#isSuspended;
    this.#sinceMs = null;
    this.#isSuspended = false;
    if (!goesOn && !this.#isInRound) return;
    this.#isInRound = goesOn;
    if (goesOn) setImmediate(this.#endTurn);
    for (const [socket, bytesBefore] of this.#sockets) {
      const bytes = socket instanceof Socket ? socket.bytesRead : 0;
      if (!goesOn) this.#sockets.set(socket, bytes);
      if (!goesOn || bytes === bytesBefore) setReading(socket, true, this.#logger);
    }
  };
}
