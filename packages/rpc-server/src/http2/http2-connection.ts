/**
 * The server side of one HTTP/2 connection (RFC 9113), made for gRPC: many small requests and answers at once. It owns
 * the streams, gets frames from `Http2Input` and writes them by `Http2Output`. All answers of one callback leave in one
 * write. A client that breaks the protocol or floods the server loses its connection, and memory per client is bounded
 * by windows and limits.
 *
 * Node's own implementation is not used: it refuses the authorities that etcd clients send, and takes 49 µs of CPU for
 * an empty call, where this one takes 12 (Node 20, 256 in flight).
 */
import type { Duplex } from 'node:stream';
import { IdTable } from '@understudy/protocol';
import { MAX_TIMER_MS } from '../calls/deadline-timer.js';
import { EndedStreams } from './ended-streams.js';
import { FloodLimit } from './flood-limit.js';
import { encodeFields } from './hpack-encoder.js';
import { ConnectionError, ErrorCode, protocolError } from './http2-errors.js';
import {
  DEFAULT_TABLE_BYTES,
  DEFAULT_WINDOW_BYTES,
  MAX_FRAME_BYTES,
  MAX_WINDOW_BYTES,
  Setting,
} from './http2-frames.js';
import { type Http2Events, Http2Input } from './http2-input.js';
import { Http2Output } from './http2-output.js';
import { Http2Stream } from './http2-stream.js';
import { ReadPace } from './read-pace.js';
import type { HeaderMap, RequestHeaders } from './request-headers.js';

export interface Http2Host {
  /** A new request; the host must set the stream's listener before it returns, and must not throw. */
  onStream(stream: Http2Stream, headers: HeaderMap): void;
  onPing(): void;
  /** The connection and its streams are closed. Called once; `reason` is set if the client broke the protocol. */
  onClose(reason: string | null): void;
  /** An internal error, not caused by the client. */
  onDefect(error: unknown): void;
}

export interface Http2Options {
  readonly maxConcurrentStreams: number;
  /** The sum of names and values, plus 32 for each field. */
  readonly maxHeaderListBytes: number;
  /** The receive window of a stream. */
  readonly streamWindowBytes: number;
  /** The receive window of the connection, for all streams together. */
  readonly connectionWindowBytes: number;
  /** How long the client may take to send its settings. */
  readonly handshakeTimeoutMs: number;
}

/** Stream ids end at 2^31, after a day of a busy client. From here on it is told to make a new connection. */
const LAST_STREAM_IDS = 2 ** 31 - 2 ** 16;
const MAX_STREAM_ID = 2 ** 31 - 1;
const SETTINGS_COST = 20;
const PING_BODY = new Uint8Array(8);
const TOO_LARGE = encodeFields({ ':status': '431' });

export class Http2Connection implements Http2Events {
  readonly output: Http2Output;
  readonly #socket: Duplex;
  readonly #host: Http2Host;
  readonly #options: Http2Options;
  readonly #floodLimit = new FloodLimit();
  readonly #input: Http2Input;
  readonly #streams = new IdTable<Http2Stream>();
  readonly #ended = new EndedStreams();
  readonly #pace: ReadPace;
  readonly #handshake: NodeJS.Timeout;
  #settled = false;
  #lastStreamId = 0;
  #peerStreamWindow = DEFAULT_WINDOW_BYTES;
  #receiveWindow: number;
  #owedBytes = 0;
  #goingAway = false;
  #gone = false;
  /** Set to true when the client sends something, or accepts data that waited. The host may reset it. */
  alive = false;

  constructor(socket: Duplex, host: Http2Host, options: Http2Options) {
    this.#socket = socket;
    this.#input = new Http2Input(this, this.#floodLimit, options.maxHeaderListBytes);
    this.output = new Http2Output(
      socket,
      (stream) => this.finish(stream),
      (stream) => this.#guarded(() => stream.listener.onWritable()),
    );
    this.#pace = new ReadPace(socket, () => !this.output.congested);
    this.#host = host;
    this.#options = options;
    this.#receiveWindow = options.connectionWindowBytes;
    this.#handshake = setTimeout(() => socket.destroy(), Math.min(options.handshakeTimeoutMs, MAX_TIMER_MS));
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    // Nothing is read while too much waits to be sent: then only this shows that the client is alive.
    socket.on('drain', () => {
      this.alive = true;
    });
    socket.on('error', () => socket.destroy());
    // When the client closes its side, the server closes too: half-open connections are not supported.
    socket.on('end', () => {
      socket.end();
      this.#closed();
    });
    socket.on('close', () => this.#closed());
    this.#sendSettings();
    socket.resume();
  }

  get streamCount(): number {
    return this.#streams.size;
  }

  ping(): void {
    if (this.#gone) return;
    this.output.ping(PING_BODY, false);
  }

  /** Asks the client to open no more streams here, but accepts those that are on their way (RFC 9113, section 6.8). */
  announceGoAway(): void {
    if (!this.#goingAway && !this.#gone) this.output.goAway(MAX_STREAM_ID, ErrorCode.NO_ERROR, '');
  }

  /** Refuses new requests; the connection closes when the open ones have ended. */
  goAway(code: ErrorCode = ErrorCode.NO_ERROR, text = ''): void {
    if (this.#goingAway || this.#gone) return;
    this.#goingAway = true;
    this.output.goAway(this.#lastStreamId, code, text);
    this.#endIfIdle();
  }

  /** Ends the connection with a reason. */
  fail(code: ErrorCode, text: string): void {
    if (this.#gone) return;
    this.#goingAway = false;
    this.goAway(code, text);
    this.output.flush();
    this.#socket.end();
    const isTheirs = code !== ErrorCode.NO_ERROR && code !== ErrorCode.INTERNAL_ERROR;
    this.#closed(isTheirs ? text : null);
    const cut = setTimeout(() => this.#socket.destroy(), 1000);
    this.#socket.once('close', () => clearTimeout(cut));
  }

  // ---- for the streams ----

  /** The answer is complete. If the request is not, a reset tells the client to stop sending it. */
  finish(stream: Http2Stream): void {
    if (stream.remoteEnded) this.#close(stream);
    else this.reset(stream, ErrorCode.NO_ERROR);
  }

  reset(stream: Http2Stream, code: ErrorCode): void {
    this.output.reset(stream.id, code);
    this.#close(stream);
  }

  /** Grants the client new window for the bytes that were received. */
  grant(stream: Http2Stream): void {
    if (stream.readingPaused || stream.remoteEnded || stream.owedBytes < this.#options.streamWindowBytes / 2) return;
    this.output.windowUpdate(stream.id, stream.owedBytes);
    stream.receiveWindow += stream.owedBytes;
    stream.owedBytes = 0;
  }

  // ---- reading ----

  #sendSettings(): void {
    this.output.settings([
      [Setting.MAX_CONCURRENT_STREAMS, this.#options.maxConcurrentStreams],
      [Setting.INITIAL_WINDOW_SIZE, this.#options.streamWindowBytes],
      [Setting.MAX_HEADER_LIST_SIZE, this.#options.maxHeaderListBytes],
    ]);
    this.output.windowUpdate(0, this.#options.connectionWindowBytes - DEFAULT_WINDOW_BYTES);
  }

  #receive(chunk: Buffer): void {
    if (this.#gone) return;
    this.alive = true;
    this.#pace.received(chunk.length);
    try {
      this.#input.push(chunk);
      this.#pace.handled();
    } catch (error) {
      if (!(error instanceof ConnectionError)) this.#host.onDefect(error);
      const known = error instanceof ConnectionError;
      this.fail(known ? error.code : ErrorCode.INTERNAL_ERROR, known ? error.message : 'internal error');
    }
  }

  // ---- events of the input ----

  onData(streamId: number, payload: Buffer, frameBytes: number, endStream: boolean): void {
    const stream = this.#known(streamId);
    this.#receiveWindow -= frameBytes;
    if (this.#receiveWindow < 0)
      throw new ConnectionError(ErrorCode.FLOW_CONTROL_ERROR, 'the client sent more than its window');
    this.#owedBytes += frameBytes;
    if (this.#owedBytes >= this.#options.connectionWindowBytes / 2) {
      this.output.windowUpdate(0, this.#owedBytes);
      this.#receiveWindow += this.#owedBytes;
      this.#owedBytes = 0;
    }
    if (payload.length === 0 && !endStream) this.#floodLimit.add(1);
    if (stream === undefined) {
      this.#onLateFrame(streamId);
      return;
    }
    if (stream.remoteEnded) {
      this.reset(stream, ErrorCode.STREAM_CLOSED);
      return;
    }
    if (stream.awaitedBytes !== null) {
      stream.awaitedBytes -= payload.length;
      if (stream.awaitedBytes < 0) {
        this.reset(stream, ErrorCode.PROTOCOL_ERROR);
        return;
      }
    }
    stream.receiveWindow -= frameBytes;
    if (stream.receiveWindow < 0) {
      this.reset(stream, ErrorCode.FLOW_CONTROL_ERROR);
      return;
    }
    stream.owedBytes += frameBytes;
    if (payload.length > 0) this.#guarded(() => stream.listener.onData(payload));
    if (stream.closed) return;
    if (endStream) this.#endRequest(stream);
    else this.grant(stream);
  }

  onHeaders(streamId: number, headers: RequestHeaders, endStream: boolean): void {
    const open = this.#streams.get(streamId);
    if (open !== undefined) {
      // The content of trailers is ignored, but they end the request.
      if (open.remoteEnded) this.reset(open, ErrorCode.STREAM_CLOSED);
      else if (endStream && headers.isTrailers) this.#endRequest(open);
      else this.reset(open, ErrorCode.PROTOCOL_ERROR);
      return;
    }
    if (streamId <= this.#lastStreamId) {
      this.#onLateFrame(streamId);
      if (!endStream || !headers.isTrailers) throw protocolError(`a request on stream ${streamId}, which has ended`);
      return;
    }
    this.#lastStreamId = streamId;
    headers.check();
    if (this.#goingAway || this.#streams.size >= this.#options.maxConcurrentStreams) {
      this.#floodLimit.add(1);
      this.output.reset(streamId, ErrorCode.REFUSED_STREAM);
    } else if (headers.malformed !== null) {
      this.#floodLimit.add(1);
      this.output.reset(streamId, ErrorCode.PROTOCOL_ERROR);
    } else {
      this.#open(streamId, endStream, headers);
      if (streamId >= LAST_STREAM_IDS) this.goAway();
    }
  }

  #open(streamId: number, endStream: boolean, headers: RequestHeaders): void {
    const { streamWindowBytes } = this.#options;
    const stream = new Http2Stream(this, streamId, this.#peerStreamWindow, streamWindowBytes, headers.contentLength);
    this.#streams.add(stream);
    if (headers.tooLarge) {
      this.#floodLimit.add(1);
      stream.sendHeaders(TOO_LARGE, true);
      return;
    }
    this.#guarded(() => this.#host.onStream(stream, headers.map));
    if (endStream && !stream.closed) this.#endRequest(stream);
  }

  #endRequest(stream: Http2Stream): void {
    if (stream.awaitedBytes !== null && stream.awaitedBytes > 0) {
      this.reset(stream, ErrorCode.PROTOCOL_ERROR);
      return;
    }
    stream.remoteEnded = true;
    this.#ended.add(stream.id);
    this.#guarded(() => stream.listener.onEnd());
  }

  onReset(streamId: number): void {
    const stream = this.#known(streamId);
    this.#floodLimit.add(1);
    this.#ended.add(streamId);
    if (stream !== undefined) this.#close(stream);
  }

  /** The client sends no new requests; the connection may close when the open ones have ended. */
  onGoAway(): void {
    this.goAway();
  }

  onSettings(settings: readonly (readonly [number, number])[]): void {
    if (this.#settled) this.#floodLimit.add(SETTINGS_COST + this.#streams.size);
    this.#settled = true;
    clearTimeout(this.#handshake);
    // Acknowledged first: the frames after the acknowledgement follow the new settings.
    this.output.settingsAck();
    for (const [name, value] of settings) this.#setting(name, value);
  }

  #setting(name: number, value: number): void {
    if (name === Setting.INITIAL_WINDOW_SIZE) {
      if (value > MAX_WINDOW_BYTES) throw new ConnectionError(ErrorCode.FLOW_CONTROL_ERROR, `a window of ${value}`);
      const change = value - this.#peerStreamWindow;
      this.#peerStreamWindow = value;
      for (const stream of this.#streams.values()) {
        stream.sendWindow += change;
        if (stream.sendWindow > MAX_WINDOW_BYTES) {
          throw new ConnectionError(ErrorCode.FLOW_CONTROL_ERROR, `a window of ${stream.sendWindow}`);
        }
        if (change > 0) this.output.pump(stream);
      }
    } else if (name === Setting.HEADER_TABLE_SIZE) {
      if (value < DEFAULT_TABLE_BYTES) this.output.shrinkTable();
    } else if (name === Setting.ENABLE_PUSH && value > 1) {
      throw protocolError(`ENABLE_PUSH is ${value}, and must be 0 or 1`);
    } else if (name === Setting.MAX_FRAME_SIZE && (value < MAX_FRAME_BYTES || value > 0xff_ffff)) {
      throw protocolError(`a MAX_FRAME_SIZE of ${value} bytes`);
    }
  }

  onPing(body: Buffer, ack: boolean): void {
    if (ack) return;
    this.#floodLimit.add(1);
    this.output.acknowledgePing(body);
    this.#host.onPing();
  }

  onWindowUpdate(streamId: number, bytes: number): void {
    if (streamId === 0) {
      if (bytes === 0) throw protocolError('a window update of 0 bytes');
      this.output.widen(bytes);
      return;
    }
    const stream = this.#known(streamId);
    if (stream === undefined) return;
    stream.sendWindow += bytes;
    if (bytes === 0) this.reset(stream, ErrorCode.PROTOCOL_ERROR);
    else if (stream.sendWindow > MAX_WINDOW_BYTES) this.reset(stream, ErrorCode.FLOW_CONTROL_ERROR);
    else {
      // Updates of a few bytes lead to frames of a few bytes.
      if (bytes < 64) this.#floodLimit.add(1);
      this.output.pump(stream);
      this.output.notifyWritable();
    }
  }

  /** A frame for a stream that has ended. That is an error only if the client itself had ended the stream. */
  #onLateFrame(streamId: number): void {
    this.#floodLimit.add(1);
    if (!this.#ended.has(streamId)) return;
    throw new ConnectionError(ErrorCode.STREAM_CLOSED, `a frame on stream ${streamId} after its end`);
  }

  /** Undefined if the stream has ended. Throws if it was never open. */
  #known(streamId: number): Http2Stream | undefined {
    const stream = this.#streams.get(streamId);
    if (stream === undefined && (streamId % 2 === 0 || streamId > this.#lastStreamId)) {
      throw protocolError(`a frame of stream ${streamId}, which was never open`);
    }
    return stream;
  }

  #guarded(act: () => void): void {
    try {
      act();
    } catch (error) {
      this.#host.onDefect(error);
    }
  }

  // ---- ends ----

  #close(stream: Http2Stream): void {
    if (stream.closed) return;
    stream.closed = true;
    this.#streams.delete(stream.id);
    this.output.forget(stream);
    this.#guarded(() => stream.listener.onClose());
    this.#endIfIdle();
  }

  #endIfIdle(): void {
    if (!this.#goingAway || this.#streams.size > 0 || this.#gone) return;
    // Frames of this turn are written before the end.
    setImmediate(() => {
      this.output.flush();
      this.#socket.end();
    });
  }

  #closed(reason: string | null = null): void {
    if (this.#gone) return;
    this.#gone = true;
    this.#input.stop();
    this.output.stop();
    clearTimeout(this.#handshake);
    for (const stream of this.#streams.values()) this.#close(stream);
    this.#host.onClose(reason);
  }
}
