// One gRPC call on one HTTP/2 stream. Its sink gets the messages, and then one end, unless the call is cancelled.
import { type ClientHttp2Stream, constants, type IncomingHttpHeaders } from 'node:http2';
import { GrpcMessageReader, type ProtocolError, RpcError, StatusCode, type StreamSink } from '@understudy/protocol';
import { grpcFrame } from '@understudy/protocol/internal';
import { httpError, statusError, unavailable } from './grpc-errors.js';

export interface CallOwner {
  readonly maxMessageBytes: number;
  /** The server has sent a part of an answer. */
  received(bytes: number): void;
  /** Called once, after the sink. `error` is undefined if the call has succeeded or was cancelled. */
  ended(call: GrpcCall, error: RpcError | undefined): void;
}

export class GrpcCall {
  readonly id: number;
  readonly path: string;
  /** The size of a unary call's request; undefined for a stream. */
  readonly requestBytes: number | undefined;
  private readonly owner: CallOwner;
  private readonly sink: StreamSink;
  private readonly reader: GrpcMessageReader;
  // undefined until the request leaves
  private stream: ClientHttp2Stream | undefined = undefined;
  // the last headers or trailers, which have the status
  private fields: IncomingHttpHeaders | undefined = undefined;
  private unreadMessages = 0;
  bytesRead = 0;
  isOver = false;

  constructor(owner: CallOwner, id: number, path: string, sink: StreamSink, requestBytes: number | undefined) {
    this.owner = owner;
    this.id = id;
    this.path = path;
    this.sink = sink;
    this.requestBytes = requestBytes;
    this.reader = new GrpcMessageReader(owner.maxMessageBytes);
  }

  begin(stream: ClientHttp2Stream): void {
    this.stream = stream;
    const closed = (cause?: unknown): void => {
      if (!this.isOver) this.end(this.resultOf(stream, cause));
    };
    stream.on('response', (headers) => this.onResponse(headers));
    stream.on('trailers', (trailers) => {
      this.fields = trailers;
    });
    stream.on('data', (chunk: Buffer) => this.onData(chunk));
    stream.on('end', closed).on('error', closed).on('close', closed);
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

  private onResponse(headers: IncomingHttpHeaders): void {
    this.fields = headers;
    this.owner.received(1);
    if (this.isOver || 'grpc-status' in headers || headers['content-type']?.startsWith('application/grpc')) return;
    this.end(httpError(this.path, Number(headers[':status'])));
  }

  private onData(chunk: Buffer): void {
    this.bytesRead += chunk.length;
    this.owner.received(chunk.length);
    if (this.isOver) return;
    try {
      this.reader.push(chunk, (payload) => this.onMessage(payload));
    } catch (cause) {
      const { code, message } = cause as ProtocolError;
      const status = code === 'too-large' ? StatusCode.RESOURCE_EXHAUSTED : StatusCode.INTERNAL;
      if (!this.isOver) this.end(new RpcError(status, message, { cause }));
    }
  }

  private onMessage(payload: Uint8Array): void {
    if (this.isOver) return;
    if (this.sink.manualCredit) {
      this.unreadMessages += 1;
      this.stream?.pause();
    }
    this.sink.message(payload);
  }

  private resultOf({ rstCode }: ClientHttp2Stream, cause: unknown): RpcError | undefined {
    const status = this.fields?.['grpc-status'];
    if (status === '0' && this.reader.complete) return undefined;
    if (status !== undefined && status !== '0') {
      return statusError(this.path, String(status), String(this.fields?.['grpc-message'] ?? ''));
    }
    // A server refuses only a stream that it has not processed (RFC 9113, section 8.7).
    return connectionLost(rstCode !== constants.NGHTTP2_REFUSED_STREAM, cause);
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
