// A gRPC client on one HTTP/2 session, which the caller dials. It never reconnects or retries, and fails with RpcError.
import type { ClientHttp2Session, OutgoingHttpHeaders } from 'node:http2';
import { withTimeout } from '@understudy/waiting';
import { GRPC_PREFIX_BYTES } from '../grpc/grpc-message.js';
import { GrpcStream, unavailable } from './grpc-stream.js';

export interface UnaryOptions {
  /** etcd's authentication token. */
  readonly token?: string | undefined;
  /** By default there is no limit. */
  readonly timeoutMs?: number;
}

export interface StreamOptions extends Pick<UnaryOptions, 'token'> {
  /** Keeps the request side open, and asks the server to end the call if it has no leader. */
  readonly isBidi?: boolean;
  /** Reading pauses while this many bytes of responses have not been taken. */
  readonly maxBufferedBytes: number;
}

export class GrpcChannel {
  readonly #session: ClientHttp2Session;
  readonly #maxMessageBytes: number;
  #failure: Error | string = 'the connection was closed';

  /** A response message larger than `maxMessageBytes` fails its call. */
  constructor(session: ClientHttp2Session, maxMessageBytes: number) {
    this.#session = session;
    this.#maxMessageBytes = maxMessageBytes;
    session.on('error', (error) => {
      this.#failure = error;
    });
  }

  get isClosed(): boolean {
    return this.#session.destroyed || this.#session.closed;
  }

  /** Calls in progress fail, with `reason` as their cause. */
  close(reason?: Error): void {
    this.#session.destroy(reason);
  }

  /** Starts a call with one encoded request. */
  open(path: string, request: Uint8Array, { token, isBidi, maxBufferedBytes }: StreamOptions): GrpcStream {
    if (this.isClosed) throw unavailable(this.#failure);
    const stream = this.#session.request(grpcHeaders(path, token, isBidi));
    stream.write(grpcFrame(request));
    if (!isBidi) stream.end();
    return new GrpcStream(stream, this.#maxMessageBytes, maxBufferedBytes);
  }

  /** Resolves with the encoded response once the server has sent the status OK. */
  async unary(path: string, request: Uint8Array, { token, timeoutMs }: UnaryOptions = {}): Promise<Uint8Array> {
    const stream = this.open(path, request, { token, maxBufferedBytes: this.#maxMessageBytes });
    try {
      return await withTimeout(responseOf(stream), timeoutMs, () => {
        throw unavailable(`no answer within ${timeoutMs} ms`);
      });
    } catch (error) {
      stream.close();
      throw error;
    }
  }
}

async function responseOf(stream: GrpcStream): Promise<Uint8Array> {
  let response: Uint8Array | undefined;
  for (let batch = await stream.take(); batch !== null; batch = await stream.take()) response ??= batch[0];
  if (response === undefined) throw unavailable('the call was closed without an answer');
  return response;
}

/** `token` is etcd's authentication token. With `requireLeader`, a server without a leader ends the call. */
export function grpcHeaders(path: string, token: string | undefined, requireLeader = false): OutgoingHttpHeaders {
  const headers: OutgoingHttpHeaders = {
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    te: 'trailers',
  };
  if (token !== undefined) headers['token'] = token;
  if (requireLeader) headers['hasleader'] = 'true';
  return headers;
}

/** Puts the prefix of an uncompressed message before `payload`. */
export function grpcFrame(payload: Uint8Array): Uint8Array {
  const frame = Buffer.allocUnsafe(GRPC_PREFIX_BYTES + payload.length);
  frame[0] = 0;
  frame.writeUInt32BE(payload.length, 1);
  frame.set(payload, GRPC_PREFIX_BYTES);
  return frame;
}
