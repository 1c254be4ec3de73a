/**
 * One stream of a connection: one request and its answer. Data is sent as far as the peer's windows allow, and waits
 * here otherwise. Received data is passed on at once; the peer gets new window when the listener can take more.
 */
import type { MessageType } from '@understudy/protocol';
import { MAX_COPIED_BYTES } from './frame-buffer.js';
import type { Http2Endpoint } from './http2-endpoint.js';
import { ErrorCode } from './http2-errors.js';
import type { ReadAhead } from './read-ahead.js';

export interface StreamListener {
  /** A piece of the body: a view, which is not changed later. Also called while reading is paused, up to the window. */
  onData(chunk: Buffer): void;
  /** The peer has sent everything. */
  onEnd(): void;
  /** The data that waited has been sent: there is room for more. */
  onWritable(): void;
  /** Nothing more can be received or sent. Called once, with the code of the reset, or NO_ERROR without one. */
  onClose(code: ErrorCode): void;
}

const NOBODY: StreamListener = { onData() {}, onEnd() {}, onWritable() {}, onClose() {} };

/** If more than this waits, the sender has to pause. */
const HIGH_WATER_BYTES = 64 * 1024;
/** Waiting pieces are joined up to this size, since each piece takes some 200 bytes of its own. */
const MAX_JOINED_BYTES = 1024;

export class Http2Stream {
  readonly id: number;
  listener: StreamListener = NOBODY;
  headersSent = false;
  /** The peer has sent everything. */
  remoteEnded = false;
  /** This side has ended; some data may still wait to be sent. */
  localEnded = false;
  closed = false;
  readonly connection: Http2Endpoint;

  // ---- for the connection ----
  /** Bytes that the peer still accepts; may be below 0 after it has reduced its window. */
  sendWindow: number;
  /** Bytes that the peer may still send. */
  receiveWindow: number;
  /** Bytes of the body that are still to come; null without a content-length. */
  awaitedBytes: number | null;
  /** The stream of another connection that gets this one's data, and whose data this one sends. */
  partner: Http2Stream | null = null;
  readAhead: ReadAhead | null = null;
  /** When a server received the request, on the clock of `performance.now()`. */
  openedMs = Number.NaN;
  /** The peer has sent a window update. */
  wasWidened = false;
  /** Bytes received since reading was paused. */
  heldBytes = 0;
  readingPaused = false;
  /** Pieces of data. Those before `head` have been sent, and `headSent` bytes of the one at `head`. */
  pending: Uint8Array[] = [];
  head = 0;
  headSent = 0;
  pendingBytes = 0;
  /** Trailers to send after `pending`. If empty, an empty DATA frame ends the stream instead. */
  endBlock: Uint8Array | null = null;
  wantsDrain = false;

  constructor(
    connection: Http2Endpoint,
    id: number,
    sendWindow: number,
    receiveWindow: number,
    contentLength: number | null,
  ) {
    this.connection = connection;
    this.id = id;
    this.sendWindow = sendWindow;
    this.receiveWindow = receiveWindow;
    this.awaitedBytes = contentLength;
  }

  /** Sends the headers; with `end`, nothing follows them. */
  sendHeaders(block: Uint8Array, end = false): void {
    if (this.closed || this.localEnded) return;
    this.headersSent = true;
    if (end) this.localEnded = true;
    this.connection.output.headers(this, block, end);
    if (end) this.connection.finish(this);
  }

  /**
   * Returns false if too much waits to be sent: wait for `onWritable`. Beyond `MAX_COPIED_BYTES`, `bytes` is not copied,
   * and must not change.
   */
  sendData(bytes: Uint8Array): boolean {
    if (this.closed || this.localEnded) return false;
    if (bytes.length > 0) this.connection.output.data(this, bytes);
    // The window of a partner is buffer enough.
    const highWaterBytes = this.partner === null ? HIGH_WATER_BYTES : 0;
    const hasRoom = this.pendingBytes <= highWaterBytes && !this.connection.output.congested;
    if (!hasRoom) {
      this.wantsDrain = true;
      this.connection.output.awaitDrain(this);
    }
    return hasRoom;
  }

  /** Ends this side, after the data that waits. */
  end(trailers: Uint8Array | null = null): void {
    if (this.closed || this.localEnded) return;
    this.localEnded = true;
    this.endBlock = trailers ?? EMPTY;
    this.connection.output.pump(this);
  }

  /**
   * Headers, one gRPC message and trailers, straight into what leaves next, if the windows allow it and nothing waits.
   * `size` is that of the encoded message. The bytes of the framed message; 0: nothing is written. Throws if the message
   * does not encode.
   */
  sendWhole<T extends object>(
    headers: Uint8Array,
    type: MessageType<T>,
    message: T,
    size: number,
    trailers: Uint8Array,
  ): number {
    if (this.closed || this.headersSent) return 0;
    const sent = this.connection.output.whole(this, headers, type, message, size, trailers);
    if (sent === 0) return 0;
    this.headersSent = true;
    this.localEnded = true;
    this.connection.finish(this);
    return sent;
  }

  /** Ends the stream at once, in both directions. */
  reset(code: ErrorCode = ErrorCode.CANCEL): void {
    if (!this.closed) this.connection.reset(this, code);
  }

  /** The peer gets no new window until `resumeReading`. */
  pauseReading(): void {
    this.readingPaused = true;
  }

  resumeReading(): void {
    if (!this.readingPaused || this.closed) return;
    this.readingPaused = false;
    this.connection.windows.resumed(this);
  }

  /** Makes each stream's receive window follow the send window of the other. */
  pair(partner: Http2Stream): void {
    this.partner = partner;
    partner.partner = this;
    this.connection.windows.grant(this);
    partner.connection.windows.grant(partner);
  }

  /** Adds to `pending`. Copies avoid Node's pool, where each would keep a whole block alive while the peer does not read. */
  enqueue(bytes: Uint8Array): void {
    const last = this.pending.at(-1);
    if (last !== undefined && last.length + bytes.length <= MAX_JOINED_BYTES) {
      const joined = new Uint8Array(last.length + bytes.length);
      joined.set(last);
      joined.set(bytes, last.length);
      this.pending[this.pending.length - 1] = joined;
    } else {
      this.pending.push(bytes.length <= MAX_COPIED_BYTES ? new Uint8Array(bytes) : bytes);
    }
    this.pendingBytes += bytes.length;
  }
}

const EMPTY = new Uint8Array(0);
