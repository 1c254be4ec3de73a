// Reads the response of one gRPC call from its HTTP/2 stream. What an end means for a retry is left to the caller.
import type { ClientHttp2Stream, IncomingHttpHeaders } from 'node:http2';
import { GrpcMessageReader } from '../grpc/grpc-message-reader.js';
import type { ProtocolError } from '../protocol-error.js';

export type GrpcEnd =
  | { readonly kind: 'ok' }
  /** The fields `grpc-status` and `grpc-message`. */
  | { readonly kind: 'status'; readonly status: string; readonly message: string }
  | { readonly kind: 'not-grpc'; readonly httpStatus: number }
  | { readonly kind: 'bad-message'; readonly cause: ProtocolError }
  | { readonly kind: 'broken'; readonly cause: Error | undefined };

export interface GrpcListener {
  /** Must be true after `onEnd`. Then only `onReceived` is called. */
  readonly isOver: boolean;
  /** The headers count as 0 bytes. */
  onReceived?(bytes: number): void;
  onMessage(payload: Uint8Array): void;
  /** The stream may still be open. */
  onEnd(end: GrpcEnd): void;
}

const OK: GrpcEnd = { kind: 'ok' };

export function readGrpcResponse(stream: ClientHttp2Stream, maxMessageBytes: number, listener: GrpcListener): void {
  const reader = new GrpcMessageReader(maxMessageBytes);
  // The status is in the trailers, or in the headers of a response without a body.
  let fields: IncomingHttpHeaders | undefined;
  const closed = (cause?: Error): void => {
    if (listener.isOver) return;
    const status = fields?.['grpc-status'];
    if (status === '0' && reader.complete) listener.onEnd(OK);
    else if (status === undefined || status === '0') listener.onEnd({ kind: 'broken', cause });
    else listener.onEnd({ kind: 'status', status: String(status), message: String(fields?.['grpc-message'] ?? '') });
  };
  stream.on('response', (headers) => {
    fields = headers;
    listener.onReceived?.(0);
    const isGrpc = 'grpc-status' in headers || headers['content-type']?.startsWith('application/grpc');
    if (!isGrpc && !listener.isOver) listener.onEnd({ kind: 'not-grpc', httpStatus: Number(headers[':status']) });
  });
  stream.on('trailers', (trailers) => {
    fields = trailers;
  });
  stream.on('data', (chunk: Buffer) => {
    listener.onReceived?.(chunk.length);
    if (listener.isOver) return;
    try {
      reader.push(chunk, (payload) => listener.isOver || listener.onMessage(payload));
    } catch (cause) {
      if (!listener.isOver) listener.onEnd({ kind: 'bad-message', cause: cause as ProtocolError });
    }
  });
  stream.on('end', closed).on('error', closed).on('close', closed);
}
