/**
 * Decides how much the peer of a connection may send (RFC 9113, section 5.2).
 *
 * - The window of the connection follows the round trip.
 * - The window of a stream is its `ReadAhead`, plus the room in the stream that its data is forwarded to. Data that
 *   fits there does not wait here, so a stalled reader costs only the initial window.
 */
import { ConnectionError, ErrorCode } from './http2-errors.js';
import { DEFAULT_WINDOW_BYTES, MAX_FRAME_BYTES, type Side } from './http2-frames.js';
import type { Http2Output } from './http2-output.js';
import type { Http2Stream } from './http2-stream.js';
import { MAX_READ_AHEAD_BYTES, ReadAhead, type ReadAheadBudget } from './read-ahead.js';

export interface InitialWindows {
  /** The smallest receive window of a stream. */
  readonly streamWindowBytes: number;
  /** The smallest receive window of the connection, for all streams together. */
  readonly connectionWindowBytes: number;
}

/** More than a process can handle, so that the link is never the limit. */
const LINK_BYTES_PER_MS = 1024 * 1024;
const MAX_GRANTED_BYTES = 32 * 1024 * 1024;
/** If its paused streams have received this much, a client gets no more window for the connection. */
const MAX_HELD_BYTES = 32 * 1024 * 1024;

export class ReceiveWindows {
  readonly roundTrip = new RoundTrip();
  readonly #budget: ReadAheadBudget = { freeBytes: MAX_READ_AHEAD_BYTES };
  readonly #side: Side;
  readonly #output: Http2Output;
  readonly #initial: InitialWindows;
  /** Bytes that the peer may still send on the connection. */
  #openBytes = DEFAULT_WINDOW_BYTES;
  /** The sum of `heldBytes` of all streams. */
  #heldBytes = 0;

  constructor(side: Side, output: Http2Output, initial: InitialWindows) {
    this.#side = side;
    this.#output = output;
    this.#initial = initial;
  }

  /** @throws ConnectionError if the peer exceeds the window of the connection */
  received(bytes: number): void {
    this.#openBytes -= bytes;
    if (this.#openBytes < 0)
      throw new ConnectionError(ErrorCode.FLOW_CONTROL_ERROR, 'the peer sent more than its window');
    this.grantConnection();
  }

  grantConnection(): void {
    if (this.#side === 'server' && this.#heldBytes > MAX_HELD_BYTES) return;
    const linkBytes = Math.min(Math.floor(this.roundTrip.ms * LINK_BYTES_PER_MS), MAX_GRANTED_BYTES);
    const target = Math.max(this.#initial.connectionWindowBytes, linkBytes);
    if (target - this.#openBytes < target / 4) return;
    this.#output.windowUpdate(0, target - this.#openBytes);
    this.#openBytes = target;
  }

  /** The listener of the stream has got these bytes. */
  delivered(stream: Http2Stream, bytes: number): void {
    if (stream.readingPaused) {
      stream.heldBytes += bytes;
      this.#heldBytes += bytes;
    } else if (stream.partner === null) {
      this.taken(stream, bytes);
    } else {
      this.grant(stream);
    }
  }

  /** The reader of the stream has taken these bytes. That is its listener, or else the peer of its partner. */
  taken(stream: Http2Stream, bytes: number): void {
    // Forwarded data waits in the partner, also after this stream has closed.
    const holder = stream.partner ?? stream;
    holder.readAhead?.taken(bytes, this.roundTrip.ms, stream.receiveWindow + holder.pendingBytes);
    // Most calls are too small to be worth a measurement.
    if (bytes >= MAX_FRAME_BYTES) holder.readAhead ??= new ReadAhead(holder.connection.windows.#budget);
    this.grant(stream);
  }

  grant(stream: Http2Stream): void {
    if (stream.readingPaused || stream.remoteEnded || stream.closed) return;
    const { partner } = stream;
    const least = this.#initial.streamWindowBytes;
    const wanted = (partner?.sendWindow ?? 0) + ((partner ?? stream).readAhead?.bytes ?? 0);
    const target = Math.max(least, Math.min(wanted, MAX_GRANTED_BYTES));
    if (target - stream.receiveWindow < Math.max(least / 2, target / 8)) return;
    this.#output.windowUpdate(stream.id, target - stream.receiveWindow);
    stream.receiveWindow = target;
  }

  resumed(stream: Http2Stream): void {
    this.#releaseHeld(stream);
    this.grant(stream);
  }

  closed(stream: Http2Stream): void {
    this.#releaseHeld(stream);
    stream.readAhead?.release();
  }

  #releaseHeld(stream: Http2Stream): void {
    if (stream.heldBytes === 0) return;
    this.#heldBytes -= stream.heldBytes;
    stream.heldBytes = 0;
    this.grantConnection();
  }
}

/** Measures the round trip of a connection, from each SETTINGS frame to its acknowledgement. */
class RoundTrip {
  /** The lower of the last two measurements, since a busy peer answers late. 0 before the first. */
  ms = 0;
  #lastMs = Number.POSITIVE_INFINITY;
  #sentAtMs = 0;
  #unacknowledged = 0;

  sent(): void {
    this.#unacknowledged += 1;
    this.#sentAtMs = performance.now();
  }

  acknowledged(): void {
    if (this.#unacknowledged === 0) return;
    this.#unacknowledged -= 1;
    if (this.#unacknowledged > 0) return;
    const measuredMs = performance.now() - this.#sentAtMs;
    this.ms = Math.min(measuredMs, this.#lastMs);
    this.#lastMs = measuredMs;
  }
}
