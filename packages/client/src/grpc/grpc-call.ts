// One gRPC call on one HTTP/2 stream. Its sink gets the messages, and then one end, unless the call is cancelled.
import { type ClientHttp2Stream, constants } from 'node:http2';
import { RpcError, StatusCode, type StreamSink } from '@understudy/protocol';
import { type GrpcEnd, type GrpcListener, grpcFrame, readGrpcResponse } from '@understudy/protocol/internal';
import { httpError, statusError, unavailable } from './grpc-errors.js';

export interface CallOwner {
  readonly maxMessageBytes: number;
  /** The server has sent a part of an answer. */
  received(bytes: number): void;
  /** Called once, after the sink. `error` is undefined if the call has succeeded or was cancelled. */
  ended(call: GrpcCall, error: RpcError | undefined): void;
}

export class GrpcCall implements GrpcListener {
  readonly id: number;
  readonly path: string;
  /** The size of a unary call's request; undefined for a stream. */
  readonly requestBytes: number | undefined;
  private readonly owner: CallOwner;
  private readonly sink: StreamSink;
  // undefined until the request leaves
  private stream: ClientHttp2Stream | undefined = undefined;
  private unreadMessages = 0;
  bytesRead = 0;
  isOver = false;

  constructor(owner: CallOwner, id: number, path: string, sink: StreamSink, requestBytes: number | undefined) {
    this.owner = owner;
    this.id = id;
    this.path = path;
    this.sink = sink;
    this.requestBytes = requestBytes;
  }

  begin(stream: ClientHttp2Stream): void {
    this.stream = stream;
    readGrpcResponse(stream, this.owner.maxMessageBytes, this);
  }

  /** Sends an encoded message. That of a unary call also ends the request. */
  write(payload: Uint8Array): void {
    if (this.isOver || this.stream?.writable !== true) return;
    const frame = grpcFrame(payload);
    if (this.requestBytes === undefined) this.stream.write(frame);
    else this.stream.end(frame);
  }

  halfClose(): void {
    if (!this.isOver) this.stream?.end();
  }

  /** For a sink with `manualCredit`: one message is handled. */
  consume(): void {
    this.unreadMessages -= 1;
    if (this.unreadMessages === 0) this.stream?.resume();
  }

  cancel(): void {
    if (this.isOver) return;
    this.reset();
    this.owner.ended(this, undefined);
  }

  /** The connection is gone, or takes no more calls. */
  abort(cause: unknown): void {
    if (!this.isOver) this.end(connectionLost(this.stream !== undefined, cause));
  }

  onReceived(bytes: number): void {
    this.bytesRead += bytes;
    this.owner.received(Math.max(bytes, 1));
  }

  onMessage(payload: Uint8Array): void {
    if (this.sink.manualCredit) {
      this.unreadMessages += 1;
      this.stream?.pause();
    }
    this.sink.message(payload);
  }

  onEnd(end: GrpcEnd): void {
    this.end(end.kind === 'ok' ? undefined : this.errorOf(end));
  }

  private errorOf(end: Exclude<GrpcEnd, { kind: 'ok' }>): RpcError {
    if (end.kind === 'status') return statusError(this.path, end.status, end.message);
    if (end.kind === 'not-grpc') return httpError(this.path, end.httpStatus);
    // A server refuses only a stream that it has not processed (RFC 9113, section 8.7).
    if (end.kind === 'broken')
      return connectionLost(this.stream?.rstCode !== constants.NGHTTP2_REFUSED_STREAM, end.cause);
    const { cause } = end;
    return new RpcError(
      cause.code === 'too-large' ? StatusCode.RESOURCE_EXHAUSTED : StatusCode.INTERNAL,
      cause.message,
      { cause },
    );
  }

  private end(error: RpcError | undefined): void {
    this.reset();
    this.sink.end(error);
    this.owner.ended(this, error);
  }

  private reset(): void {
    this.isOver = true;
    const { stream } = this;
    // Unread data would keep the stream, and a session that is closing, alive.
    stream?.resume();
    if (stream?.closed === false) setImmediate(() => stream.close(constants.NGHTTP2_CANCEL));
  }
}

function connectionLost(wasSent: boolean, cause: unknown): RpcError {
  return wasSent
    ? unavailable('the connection closed before the answer came', 'unknown', cause)
    : unavailable('the connection closed before the request left', 'not-applied', cause);
}
