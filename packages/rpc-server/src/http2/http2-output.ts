/**
 * Writes the frames of a connection. All frames of one callback and its promises leave in one write, in the same round
 * of the event loop. Data is sent as far as the peer's windows and the socket allow; the rest waits in its stream, and
 * streams take turns.
 */
import type { Duplex } from 'node:stream';
import { GRPC_PREFIX_BYTES, type MessageType } from '@understudy/protocol';
import type { ConnectionMemory } from '../memory/connection-memory.js';
import { type FloodLimit, TINY_BYTES } from './flood-limit.js';
import { FrameBuffer } from './frame-buffer.js';
import { ConnectionError, ErrorCode } from './http2-errors.js';
import {
  DEFAULT_WINDOW_BYTES,
  Flag,
  FRAME_HEADER_BYTES,
  FrameType,
  MAX_FRAME_BYTES,
  MAX_WINDOW_BYTES,
  PREFACE,
  type Side,
  writeFrameHeader,
  writeUint32,
} from './http2-frames.js';
import type { Http2Stream } from './http2-stream.js';
import { WindowProbe } from './window-probe.js';

/** If the socket has more unsent bytes than this, no more data is written, and a server stops reading. */
const CONGESTED_BYTES = 1024 * 1024;
/** The HPACK instruction that sets the table's size to 0 (RFC 7541, section 6.3). */
const EMPTY_TABLE = Uint8Array.of(0x20);

export class Http2Output {
  readonly #side: Side;
  readonly #socket: Duplex;
  /** Counts the unsent bytes of a client's connection. */
  readonly memory: ConnectionMemory | null;
  /** The part of `pendingBytes` that `memory` knows. */
  #countedBytes = 0;
  readonly #floodLimit: FloodLimit;
  readonly #buffer = new FrameBuffer();
  readonly #writer = this.#buffer.writer;
  readonly #probe = new WindowProbe((body) => this.ping(body, true));
  /** Called when the end of a stream is written. */
  readonly #onEnded: (stream: Http2Stream) => void;
  readonly #onWritable: (stream: Http2Stream) => void;
  /** Streams whose data waits for the connection's window or for the socket. */
  readonly #blocked = new Set<Http2Stream>();
  /** Streams whose senders wait for `onWritable`. */
  readonly #draining = new Set<Http2Stream>();
  #sendWindow = DEFAULT_WINDOW_BYTES;
  #flushing = false;
  /** The next header block must tell the peer that this side uses no table. */
  #owesTableSize = false;
  #sentTableSize = false;
  /** Set to true when HEADERS or DATA are written. The owner may reset it. */
  answered = false;
  /** Bytes of all streams that wait to be sent. */
  pendingBytes = 0;

  constructor(
    side: Side,
    socket: Duplex,
    memory: ConnectionMemory | null,
    floodLimit: FloodLimit,
    onEnded: (stream: Http2Stream) => void,
    onWritable: (stream: Http2Stream) => void,
  ) {
    this.#side = side;
    this.#socket = socket;
    this.memory = memory;
    this.#floodLimit = floodLimit;
    this.#onEnded = onEnded;
    this.#onWritable = onWritable;
    // The peer's frames are read first. A long answer would otherwise fill the socket again, and keep them waiting.
    socket.on('drain', () => setImmediate(() => this.#drained()));
  }

  /** True while the socket has too many unsent bytes. */
  get congested(): boolean {
    return this.#socket.writableLength > CONGESTED_BYTES;
  }

  /** True while data waits, and no stream can send any. */
  get isStalled(): boolean {
    return this.pendingBytes > 0 && (this.#sendWindow <= 0 || this.congested);
  }

  /** A client always reads: if both sides waited for the other to read first, neither would. */
  get blocksReading(): boolean {
    return this.#side === 'server' && this.congested;
  }

  // ---- frames of the connection ----

  /** The first bytes of a client; `settings` must follow. */
  preface(): void {
    this.#writer.reserve(PREFACE.length);
    this.#writer.raw(PREFACE);
  }

  settings(list: readonly (readonly [number, number])[]): void {
    this.#frame(6 * list.length, FrameType.SETTINGS, 0, 0);
    for (const [name, value] of list) {
      this.#writer.byte(0);
      this.#writer.byte(name);
      writeUint32(this.#writer, value);
    }
  }

  settingsAck(): void {
    this.#frame(0, FrameType.SETTINGS, Flag.ACK, 0);
  }

  /** `body` has eight bytes. */
  ping(body: Uint8Array, ack: boolean): void {
    this.#frame(8, FrameType.PING, ack ? Flag.ACK : 0, 0);
    this.#writer.raw(body);
  }

  acknowledgePing(body: Buffer): void {
    if (this.pendingBytes > 0 || !this.#probe.hold(body)) this.ping(body, true);
  }

  /** The connection is closed. */
  stop(): void {
    this.#probe.stop();
  }

  goAway(lastStreamId: number, code: ErrorCode, text: string): void {
    const debug = Buffer.from(text);
    this.#frame(8 + debug.length, FrameType.GOAWAY, 0, 0);
    writeUint32(this.#writer, lastStreamId);
    writeUint32(this.#writer, code);
    this.#writer.raw(debug);
  }

  windowUpdate(streamId: number, bytes: number): void {
    this.#frame(4, FrameType.WINDOW_UPDATE, 0, streamId);
    writeUint32(this.#writer, bytes);
  }

  reset(streamId: number, code: ErrorCode): void {
    this.#frame(4, FrameType.RST_STREAM, 0, streamId);
    writeUint32(this.#writer, code);
  }

  /** The peer has reduced its HPACK table: the next block must begin with the new size (RFC 7541, section 4.2). */
  shrinkTable(): void {
    this.#owesTableSize = !this.#sentTableSize;
  }

  // ---- frames of streams ----

  headers(stream: Http2Stream, block: Uint8Array, end: boolean): void {
    this.#floodLimit.progressed();
    let rest = block;
    if (this.#owesTableSize) {
      this.#owesTableSize = false;
      this.#sentTableSize = true;
      rest = Buffer.concat([EMPTY_TABLE, block]);
    }
    let type: number = FrameType.HEADERS;
    let flags = end ? Flag.END_STREAM : 0;
    while (rest.length > MAX_FRAME_BYTES) {
      this.#frame(MAX_FRAME_BYTES, type, flags, stream.id);
      this.#writer.raw(rest.subarray(0, MAX_FRAME_BYTES));
      rest = rest.subarray(MAX_FRAME_BYTES);
      type = FrameType.CONTINUATION;
      flags = 0;
    }
    this.#frame(rest.length, type, flags | Flag.END_HEADERS, stream.id);
    this.#writer.raw(rest);
  }

  whole<T extends object>(
    stream: Http2Stream,
    headers: Uint8Array,
    type: MessageType<T>,
    message: T,
    size: number,
    trailers: Uint8Array,
  ): number {
    const length = GRPC_PREFIX_BYTES + size;
    if (length > this.#roomFor(stream)) return 0;
    const writer = this.#writer;
    const before = writer.length;
    writer.reserve(3 * FRAME_HEADER_BYTES + headers.length + length + trailers.length);
    try {
      this.headers(stream, headers, false);
      this.#frame(length, FrameType.DATA, 0, stream.id);
      writer.byte(0);
      writeUint32(writer, size);
      type.write(message, writer);
    } catch (error) {
      writer.truncate(before);
      throw error;
    }
    this.headers(stream, trailers, true);
    this.#sendWindow -= length;
    this.#probe.sent(length);
    stream.sendWindow -= length;
    return length;
  }

  /** Sends what the windows and the socket allow; the rest waits in the stream. */
  data(stream: Http2Stream, bytes: Uint8Array): void {
    if (stream.pendingBytes === 0 && bytes.length <= this.#roomFor(stream)) {
      this.#writeData(stream, bytes);
      return;
    }
    stream.enqueue(bytes);
    this.pendingBytes += bytes.length;
    this.pump(stream);
    this.#count();
  }

  awaitDrain(stream: Http2Stream): void {
    this.#draining.add(stream);
  }

  /** Writes as much of a stream as the windows and the socket allow. */
  pump(stream: Http2Stream): void {
    while (stream.pendingBytes > 0) {
      const room = this.#roomFor(stream);
      if (room <= 0) break;
      this.#writePiece(stream, room);
    }
    if (stream.pendingBytes > 0) {
      this.#probe.blocked();
      // A stream that waits for its own window is resumed by the update of that.
      if (stream.sendWindow > 0) this.#blocked.add(stream);
      return;
    }
    this.#blocked.delete(stream);
    if (stream.endBlock === null) return;
    if (stream.endBlock.length > 0) this.headers(stream, stream.endBlock, true);
    else this.#frame(0, FrameType.DATA, Flag.END_STREAM, stream.id);
    stream.endBlock = null;
    this.#onEnded(stream);
  }

  /** The peer has increased the window of the connection. */
  widen(bytes: number): void {
    this.#sendWindow += bytes;
    if (this.#sendWindow > MAX_WINDOW_BYTES)
      throw new ConnectionError(ErrorCode.FLOW_CONTROL_ERROR, 'the window of the connection is too large');
    this.#pumpBlocked();
    this.notifyWritable();
  }

  /** The stream is closed: its unsent data is dropped. */
  forget(stream: Http2Stream): void {
    this.#blocked.delete(stream);
    this.#draining.delete(stream);
    this.pendingBytes -= stream.pendingBytes;
    if (stream.pendingBytes > 0) this.#count();
    stream.pendingBytes = 0;
    stream.pending = [];
    stream.endBlock = null;
  }

  #count(): void {
    const change = this.pendingBytes - this.#countedBytes;
    this.#countedBytes = this.pendingBytes;
    this.memory?.queue(change);
  }

  /** The most data that the stream may send in its next frame. */
  #roomFor(stream: Http2Stream): number {
    return this.congested ? 0 : Math.min(stream.sendWindow, this.#sendWindow, MAX_FRAME_BYTES);
  }

  #writePiece(stream: Http2Stream, room: number): void {
    const piece = stream.pending[stream.head] as Uint8Array;
    const bytes = piece.subarray(stream.headSent, stream.headSent + room);
    stream.headSent += bytes.length;
    stream.pendingBytes -= bytes.length;
    this.pendingBytes -= bytes.length;
    if (stream.headSent === piece.length) {
      stream.head += 1;
      stream.headSent = 0;
    }
    if (stream.head === stream.pending.length) {
      stream.pending = [];
      stream.head = 0;
    }
    this.#writeData(stream, bytes);
  }

  #writeData(stream: Http2Stream, bytes: Uint8Array): void {
    this.#buffer.data(stream.id, bytes);
    stream.sendWindow -= bytes.length;
    this.#sendWindow -= bytes.length;
    this.#probe.sent(bytes.length);
    this.answered = true;
    if (bytes.length >= TINY_BYTES || stream.pendingBytes === 0) this.#floodLimit.progressed();
    // Large answers are split into several writes.
    this.flushIfFull();
    // Long forwarded data arrives in many reads of one round, which then share their writes.
    this.#flushSoon(stream.partner !== null && bytes.length === MAX_FRAME_BYTES);
  }

  /** Writes a frame's header and reserves bytes for its body, which the caller must write next. */
  #frame(length: number, type: number, flags: number, streamId: number): void {
    this.#writer.reserve(FRAME_HEADER_BYTES + length);
    writeFrameHeader(this.#writer, length, type, flags, streamId);
    if (type === FrameType.DATA || type === FrameType.HEADERS) this.answered = true;
    this.#flushSoon();
  }

  #flushSoon(afterAllReads = false): void {
    if (this.#flushing) return;
    this.#flushing = true;
    if (afterAllReads) setImmediate(this.#flushLater);
    else process.nextTick(this.#flushLater);
  }

  readonly #flushLater = (): void => {
    this.#flushing = false;
    this.flush();
  };

  flushIfFull(): void {
    if (this.#buffer.isFull) this.flush();
  }

  flush(): void {
    if (this.#buffer.isEmpty) return;
    this.#buffer.writeTo(this.#socket);
    if (this.memory !== null) this.#buffer.writer.shrink(this.memory.budget.writeBufferBytes);
    this.#count();
    if (this.blocksReading && !this.#socket.writableEnded) this.#socket.pause();
    // In the next round: a client that reads at once would otherwise keep the event loop with one long answer.
    if (this.#draining.size > 0) setImmediate(this.#notifyLater);
  }

  readonly #notifyLater = (): void => this.notifyWritable();

  #drained(): void {
    this.#pumpBlocked();
    this.notifyWritable();
  }

  #pumpBlocked(): void {
    for (const stream of [...this.#blocked]) {
      if (this.#sendWindow <= 0 || this.congested) return;
      // `pump` adds the stream again at the end, so that each has its turn.
      this.#blocked.delete(stream);
      this.pump(stream);
    }
  }

  notifyWritable(): void {
    for (const stream of [...this.#draining]) {
      if (this.congested) return;
      if (stream.pendingBytes > 0 || stream.closed) continue;
      this.#draining.delete(stream);
      // A partner resumes even then, so that its bytes no longer count as held.
      if (stream.localEnded && stream.partner === null) continue;
      stream.wantsDrain = false;
      this.#onWritable(stream);
    }
  }
}
