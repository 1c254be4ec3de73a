/**
 * The server side of one HTTP/2 connection (RFC 9113), made for gRPC: many small requests and answers at once. All
 * answers of one callback leave in one write. A client that breaks the protocol or floods the server loses its
 * connection, and memory per client is bounded by windows and limits.
 *
 * Node's own implementation is not used: it refuses the authorities that etcd clients send, and takes 49 µs of CPU for
 * an empty call, where this one takes 12 (Node 20, 256 in flight).
 */
import type { Duplex } from 'node:stream';
import { MAX_TIMER_MS } from '@understudy/waiting';
import type { HeaderList } from './header-list.js';
import { Http2Endpoint, LAST_STREAM_IDS, type ReceiveLimits } from './http2-endpoint.js';
import { ConnectionError, ErrorCode, protocolError } from './http2-errors.js';
import { Setting } from './http2-frames.js';
import { Http2Stream } from './http2-stream.js';
import { KeepAlive, type KeepAliveOptions } from './keep-alive.js';
import { type HeaderMap, isMalformedRequest } from './request-headers.js';

const MAX_ENDED_STREAMS = 64;

export interface Http2Host {
  /** A new request; the host must set the stream's listener before it returns, and must not throw. */
  onStream(stream: Http2Stream, headers: HeaderMap): void;
  /** A new request whose headers exceed the limit, so that some are missing. The host must refuse it. */
  onLargeHeaders(stream: Http2Stream, headers: HeaderMap): void;
  /** The connection and its streams are closed. Called once; `reason` is set if the client broke the protocol. */
  onClose(reason: string | null): void;
  /** An internal error, not caused by the client. */
  onDefect(error: unknown): void;
}

export interface Http2Options extends ReceiveLimits {
  readonly maxConcurrentStreams: number;
  /** How long the client may take to send its settings. */
  readonly handshakeTimeoutMs: number;
  /** Without it, the client is never pinged, and only the flood limit applies to its own pings. */
  readonly keepAlive?: KeepAliveOptions | undefined;
}

const MAX_STREAM_ID = 2 ** 31 - 1;
/** More than the refusal refills. */
const LARGE_HEADERS_COST = 20;
const PING_BODY = new Uint8Array(8);
/** A client that resets a stream after this time has waited for the answer, as for a deadline. That is no flood. */
const RAPID_RESET_MS = 50;

export class Http2Connection extends Http2Endpoint {
  readonly #host: Http2Host;
  readonly #options: Http2Options;
  readonly #ended = new EndedStreams();
  readonly #handshake: NodeJS.Timeout;
  readonly #keepAlive: KeepAlive | undefined;

  constructor(socket: Duplex, host: Http2Host, options: Http2Options) {
    super('server', socket, options);
    this.#host = host;
    this.#options = options;
    this.#handshake = setTimeout(() => socket.destroy(), Math.min(options.handshakeTimeoutMs, MAX_TIMER_MS));
    this.#keepAlive = options.keepAlive && new KeepAlive(this, options.keepAlive);
    this.sendSettings([Setting.MAX_CONCURRENT_STREAMS, options.maxConcurrentStreams]);
  }

  get streamCount(): number {
    return this.streams.size;
  }

  ping(): void {
    if (this.gone) return;
    this.output.ping(PING_BODY, false);
  }

  /** Asks the client to open no more streams here, but accepts those that are on their way (RFC 9113, section 6.8). */
  announceGoAway(): void {
    if (!this.goingAway && !this.gone) this.output.goAway(MAX_STREAM_ID, ErrorCode.NO_ERROR, '');
  }

  /** The answer is complete. If the request is not, a reset tells the client to stop sending it. */
  finish(stream: Http2Stream): void {
    if (stream.remoteEnded) this.closeStream(stream);
    else this.reset(stream, ErrorCode.NO_ERROR);
  }

  // ---- events of the input ----

  onHeaders(streamId: number, headers: HeaderList, endStream: boolean): void {
    const open = this.streams.get(streamId);
    if (open !== undefined) {
      // The content of trailers is ignored, but they end the request.
      if (open.remoteEnded) this.reset(open, ErrorCode.STREAM_CLOSED);
      else if (endStream && headers.isTrailers) this.onRemoteEnd(open);
      else this.reset(open, ErrorCode.PROTOCOL_ERROR);
      return;
    }
    if (streamId <= this.lastStreamId) {
      this.floodLimit.add(1);
      this.onLateFrame(streamId);
      if (!endStream || !headers.isTrailers) throw protocolError(`a request on stream ${streamId}, which has ended`);
      return;
    }
    this.lastStreamId = streamId;
    if (this.goingAway || this.streams.size >= this.#options.maxConcurrentStreams) {
      this.floodLimit.add(1);
      this.output.reset(streamId, ErrorCode.REFUSED_STREAM);
    } else if (isMalformedRequest(headers)) {
      this.floodLimit.add(1);
      this.output.reset(streamId, ErrorCode.PROTOCOL_ERROR);
    } else {
      this.#open(streamId, endStream, headers);
      if (streamId >= LAST_STREAM_IDS) this.goAway();
    }
  }

  #open(streamId: number, endStream: boolean, headers: HeaderList): void {
    const { streamWindowBytes } = this.#options;
    const stream = new Http2Stream(this, streamId, this.peerStreamWindow, streamWindowBytes, headers.contentLength);
    this.streams.add(stream);
    stream.openedMs = performance.now();
    if (headers.tooLarge) {
      this.floodLimit.add(LARGE_HEADERS_COST);
      this.#host.onLargeHeaders(stream, headers.map);
      return;
    }
    this.guarded(() => this.#host.onStream(stream, headers.map));
    if (endStream && !stream.closed) this.onRemoteEnd(stream);
  }

  protected onRemoteEnd(stream: Http2Stream): void {
    if (stream.awaitedBytes !== null && stream.awaitedBytes > 0) {
      this.reset(stream, ErrorCode.PROTOCOL_ERROR);
      return;
    }
    stream.remoteEnded = true;
    this.#ended.add(stream.id);
    this.guarded(() => stream.listener.onEnd());
  }

  onReset(streamId: number, code: ErrorCode): void {
    const stream = this.known(streamId);
    if (stream === undefined || performance.now() - stream.openedMs < RAPID_RESET_MS) this.floodLimit.add(1);
    this.#ended.add(streamId);
    if (stream !== undefined) this.closeStream(stream, code);
  }

  /** The client sends no new requests; the connection may close when the open ones have ended. */
  onGoAway(): void {
    this.goAway();
  }

  override onSettings(settings: readonly (readonly [number, number])[]): void {
    clearTimeout(this.#handshake);
    super.onSettings(settings);
  }

  override onPing(body: Buffer, ack: boolean): void {
    super.onPing(body, ack);
    if (!ack) this.#keepAlive?.pinged(this.streams.size > 0);
  }

  /** A frame for a stream that has ended. That is an error only if the client itself had ended the stream. */
  protected onLateFrame(streamId: number): void {
    if (!this.#ended.has(streamId)) return;
    throw new ConnectionError(ErrorCode.STREAM_CLOSED, `a frame on stream ${streamId} after its end`);
  }

  protected onWastefulFrame(): void {
    this.floodLimit.add(1);
  }

  protected onClose(reason: string | null): void {
    clearTimeout(this.#handshake);
    this.#keepAlive?.stop();
    this.#host.onClose(reason);
  }

  protected onDefect(error: unknown): void {
    this.#host.onDefect(error);
  }
}

/**
 * The last streams that the client itself ended, by END_STREAM or a reset: more frames on them are errors. On a stream
 * that the server ended, more frames may still be in flight. A stream that is not in the list counts as one of those.
 */
class EndedStreams {
  readonly #ids = new Uint32Array(MAX_ENDED_STREAMS);
  #count = 0;

  add(streamId: number): void {
    this.#ids[this.#count % MAX_ENDED_STREAMS] = streamId;
    this.#count += 1;
  }

  has(streamId: number): boolean {
    return this.#ids.includes(streamId);
  }
}
