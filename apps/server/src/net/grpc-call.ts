/** One unary gRPC call to another machine, on a connection of its own, with limits on bytes and time. */
import { once } from 'node:events';
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import type { ConnectionOptions } from 'node:tls';
import {
  decodeGrpcStatusText,
  GrpcMessageReader,
  type MethodDescriptor,
  RpcError,
  type StatusCode,
} from '@understudy/protocol';
import { dialDeadline } from '@understudy/rpc-server';
import { systemNames } from './dns/names.js';

const MAX_ANSWER_BYTES = 4 * 1024 * 1024;

export interface GrpcCallOptions {
  readonly timeoutMs: number;
  readonly tls: ConnectionOptions;
  readonly token?: string | undefined;
  readonly signal?: AbortSignal;
}

/** Rejects with an RpcError if the server answers with one, and otherwise with an Error that names the cause. */
export async function grpcCall<I extends object, O extends object>(
  endpoint: string,
  { path, input, output }: MethodDescriptor<I, O, 'unary'>,
  request: I,
  options: GrpcCallOptions,
): Promise<O> {
  return output.decode(await rawGrpcCall(endpoint, path, input.encode(request), options));
}

/** The same, for a request that is encoded already. */
export function rawGrpcCall(
  endpoint: string,
  path: string,
  request: Uint8Array,
  { timeoutMs, tls, token, signal }: GrpcCallOptions,
): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const aborted = (): void => end(signal?.reason);
    const late = (): void => end(new Error(`no answer within ${timeoutMs} ms`));
    const deadline = dialDeadline(timeoutMs, late, systemNames.lookup);
    const session = connect(endpoint, { ...tls, lookup: deadline.lookup });
    const end = (error: Error | null): void => {
      signal?.removeEventListener('abort', aborted);
      deadline.cancel();
      session.destroy();
      if (error !== null) reject(error);
    };
    signal?.addEventListener('abort', aborted);
    session.on('error', end);
    once(session, 'connect')
      .then(() => exchange(session, path, request, token))
      .then(resolve)
      .then(() => end(null), end);
  });
}

async function exchange(
  session: ClientHttp2Session,
  path: string,
  request: Uint8Array,
  token: string | undefined,
): Promise<Uint8Array> {
  const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers' };
  const stream = session.request(token === undefined ? headers : { ...headers, token });
  // The status is in the trailers, or in the headers of an answer that has nothing else.
  const fields: IncomingHttpHeaders = {};
  for (const event of ['response', 'trailers']) stream.on(event, (more) => Object.assign(fields, more));
  // The first byte says that the message is not compressed.
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(request.length, 1);
  stream.end(Buffer.concat([prefix, request]));
  const reader = new GrpcMessageReader(MAX_ANSWER_BYTES);
  let answer: Uint8Array | undefined;
  for await (const chunk of stream) {
    if (!fields['content-type']?.startsWith('application/grpc')) break;
    reader.push(chunk, (payload) => (answer = Uint8Array.from(payload)));
  }
  const status = fields['grpc-status'];
  if (status === undefined && fields[':status'] !== undefined) throw new Error(`HTTP ${fields[':status']}, not gRPC`);
  if (status !== undefined && status !== '0') {
    throw new RpcError(Number(status) as StatusCode, decodeGrpcStatusText(String(fields['grpc-message'] ?? '')));
  }
  if (answer === undefined) throw new Error('the connection was closed without an answer');
  return answer;
}
