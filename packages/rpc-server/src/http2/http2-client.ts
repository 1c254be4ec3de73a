/**
 * The client side of one HTTP/2 connection (RFC 9113), for forwarding. Requests wait here, in order, for the server's
 * limit of concurrent streams and for the socket. Node's own client is not used: it nearly doubles the CPU time of a call.
 */
import type { Duplex } from 'node:stream';
import type { HeaderList } from './header-list.js';
import { RequestEncoder } from './hpack-encoder.js';
import { Http2Endpoint, LAST_STREAM_IDS, type ReceiveLimits } from './http2-endpoint.js';
import { ErrorCode } from './http2-errors.js';
import { DEFAULT_TABLE_BYTES, Setting } from './http2-frames.js';
import { Http2Stream, type StreamListener } from './http2-stream.js';
import type { HeaderMap } from './request-headers.js';

export type FieldSink = Pick<RequestEncoder, 'add'>;

/**
 * A request, which is read when it gets a stream, and the listener for its response. `onClose` with REFUSED_STREAM means
 * that the server has not processed it, and may come without `onOpen`.
 */
export interface ClientRequest extends StreamListener {
  readonly method: string;
  readonly path: string;
  readonly hasBody: boolean;
  /** Adds the fields other than pseudo-headers. */
  writeFields(block: FieldSink): void;
  /** The headers are sent; the body may follow. */
  onOpen(stream: Http2Stream): void;
  /** The headers of the final response, or its trailers. With `endStream`, `onEnd` follows. */
  onHeaders(headers: HeaderMap, endStream: boolean): void;
}

class ClientStream extends Http2Stream {
  declare listener: ClientRequest;
  headersReceived = false;
}

const FINAL_STATUS = /^[2-9]\d\d$/;
const INTERIM_STATUS = /^1\d\d$/;

export class Http2Client extends Http2Endpoint<ClientStream> {
  readonly target: URL;
  /** Resolves when the server has sent its settings, if it ever does. */
  readonly greeted: Promise<void>;
  readonly #socket: Duplex;
  readonly #scheme: string;
  readonly #authority: string;
  readonly #onDefect: (error: unknown) => void;
  readonly #streamWindowBytes: number;
  readonly #encoder = new RequestEncoder();
  readonly #queued = new Set<ClientRequest>();
  #maxStreams = Number.POSITIVE_INFINITY;
  #closing = false;
  #onGreeted = (): void => undefined;

  /** `socket` is connected to `target`. */
  constructor(socket: Duplex, target: URL, onDefect: (error: unknown) => void, limits: ReceiveLimits) {
    super('client', socket, limits);
    this.target = target;
    this.greeted = new Promise((resolve) => {
      this.#onGreeted = resolve;
    });
    this.#socket = socket;
    this.#scheme = target.protocol.slice(0, -1);
    this.#authority = target.host;
    this.#onDefect = onDefect;
    this.#streamWindowBytes = limits.streamWindowBytes;
    socket.on('drain', () => this.#advance());
    this.output.preface();
    this.sendSettings([Setting.ENABLE_PUSH, 0]);
  }

  get destroyed(): boolean {
    return this.gone || this.#socket.destroyed;
  }

  get acceptsRequests(): boolean {
    return !this.#closing && !this.destroyed && this.lastStreamId < LAST_STREAM_IDS;
  }

  /** Only while `acceptsRequests`. */
  request(request: ClientRequest): void {
    if (this.#queued.size === 0 && this.#hasRoom) this.#open(request);
    else this.#queued.add(request);
  }

  /** Drops a request that has no stream yet. */
  withdraw(request: ClientRequest): void {
    if (this.#queued.delete(request)) this.#advance();
  }

  /** Closes the connection when all requests have ended, including the queued ones. */
  closeWhenIdle(): void {
    this.#closing = true;
    this.#advance();
  }

  destroy(): void {
    this.#socket.destroy();
  }

  get #hasRoom(): boolean {
    return this.streams.size < this.#maxStreams && !this.output.congested;
  }

  #open(request: ClientRequest): void {
    const encoder = this.#encoder;
    encoder.add(':method', request.method);
    encoder.add(':scheme', this.#scheme);
    encoder.add(':authority', this.#authority);
    encoder.add(':path', request.path);
    request.writeFields(encoder);
    this.lastStreamId += this.lastStreamId === 0 ? 1 : 2;
    const stream = new ClientStream(this, this.lastStreamId, this.peerStreamWindow, this.#streamWindowBytes, null);
    stream.listener = request;
    this.streams.add(stream);
    stream.sendHeaders(encoder.take(), !request.hasBody);
    this.output.flushIfFull();
    request.onOpen(stream);
  }

  /** Opens the queued requests that fit, and ends a closing connection that has none left. */
  #advance(): void {
    if (this.destroyed) return;
    for (const request of this.#queued) {
      if (!this.#hasRoom) return;
      this.#queued.delete(request);
      this.#open(request);
    }
    if (this.#closing && this.streams.size === 0) this.goAway();
  }

  #closeQueued(code: ErrorCode): void {
    const queued = [...this.#queued];
    this.#queued.clear();
    for (const request of queued) this.guarded(() => request.onClose(code));
  }

  // ---- for the streams ----

  finish(stream: Http2Stream): void {
    if (isComplete(stream)) this.closeStream(stream);
  }

  /** A listener may cancel while it handles the end of the response. The server would count that reset as a flood. */
  override reset(stream: Http2Stream, code: ErrorCode): void {
    if (isComplete(stream)) this.closeStream(stream);
    else super.reset(stream, code);
  }

  // ---- events of the input ----

  onHeaders(streamId: number, headers: HeaderList, endStream: boolean): void {
    const stream = this.known(streamId);
    if (stream === undefined) return;
    const status = headers.map[':status'] ?? '';
    if (!stream.headersReceived && !endStream && INTERIM_STATUS.test(status)) return;
    const isExpected = stream.headersReceived ? endStream && headers.isTrailers : FINAL_STATUS.test(status);
    if (!isExpected || stream.remoteEnded || headers.malformed !== null || headers.tooLarge) {
      this.reset(stream, ErrorCode.PROTOCOL_ERROR);
      return;
    }
    stream.headersReceived = true;
    stream.remoteEnded = endStream;
    this.guarded(() => stream.listener.onHeaders(headers.map, endStream));
    if (endStream && !stream.closed) this.onRemoteEnd(stream);
  }

  override onData(streamId: number, payload: Buffer, frameBytes: number, endStream: boolean): void {
    const stream = this.streams.get(streamId);
    if (stream?.headersReceived === false) this.reset(stream, ErrorCode.PROTOCOL_ERROR);
    super.onData(streamId, payload, frameBytes, endStream);
  }

  onReset(streamId: number, code: ErrorCode): void {
    const stream = this.known(streamId);
    if (stream !== undefined) this.closeStream(stream, code);
  }

  onGoAway(lastStreamId: number): void {
    this.#closeQueued(ErrorCode.REFUSED_STREAM);
    this.closeWhenIdle();
    for (const stream of this.streams.values()) {
      if (stream.id > lastStreamId) this.closeStream(stream, ErrorCode.REFUSED_STREAM);
    }
  }

  override onSettings(settings: readonly (readonly [number, number])[]): void {
    // Before a wider window can end a stream, which would open the next one under the former settings.
    for (const [name, value] of settings) {
      if (name === Setting.MAX_CONCURRENT_STREAMS) this.#maxStreams = value;
      if (name === Setting.HEADER_TABLE_SIZE && value < DEFAULT_TABLE_BYTES) this.#encoder.dropTable();
    }
    super.onSettings(settings);
    this.#onGreeted();
    this.#advance();
  }

  protected onRemoteEnd(stream: ClientStream): void {
    stream.remoteEnded = true;
    this.guarded(() => stream.listener.onEnd());
    this.finish(stream);
  }

  /** Expected after each cancelled request. */
  protected onLateFrame(): void {}

  /** Not limited: a server may answer every small request with a small window update. */
  protected onWastefulFrame(): void {}

  protected override closeStream(stream: Http2Stream, code?: ErrorCode): void {
    super.closeStream(stream, code);
    this.#advance();
  }

  protected onClose(): void {
    this.destroy();
    this.#closeQueued(ErrorCode.NO_ERROR);
  }

  protected onDefect(error: unknown): void {
    this.#onDefect(error);
  }
}

/** Whether both sides have sent their last frame. */
function isComplete({ remoteEnded, localEnded, endBlock }: Http2Stream): boolean {
  return remoteEnded && localEnded && endBlock === null;
}
