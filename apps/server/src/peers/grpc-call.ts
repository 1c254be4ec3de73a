/** One unary gRPC call to another machine, on a connection of its own, with limits on bytes and time. */
import { once } from 'node:events';
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import type { ConnectionOptions } from 'node:tls';
import {
  decodeGrpcStatusText,
  encodeGrpcMessage,
  GrpcMessageReader,
  type MethodDescriptor,
  RpcError,
  type StatusCode,
} from '@understudy/protocol';
import { dialDeadline } from '@understudy/rpc-server';
import { systemNames } from '../environment.js';

const MAX_ANSWER_BYTES = 4 * 1024 * 1024;

export interface GrpcCallOptions {
  readonly timeoutMs: number;
  readonly tls: ConnectionOptions;
  readonly token?: string | undefined;
}

/** Rejects with an RpcError if the server answers with one, and otherwise with an Error that names the cause. */
export function grpcCall<I extends object, O extends object>(
  endpoint: string,
  method: MethodDescriptor<I, O, 'unary'>,
  request: I,
  { timeoutMs, tls, token }: GrpcCallOptions,
): Promise<O> {
  return new Promise((resolve, reject) => {
    const late = (): void => end(new Error(`no answer within ${timeoutMs} ms`));
    const deadline = dialDeadline(timeoutMs, late, systemNames.lookup);
    const session = connect(endpoint, { ...tls, lookup: deadline.lookup });
    const end = (error: Error | null): void => {
      deadline.cancel();
      session.destroy();
      if (error !== null) reject(error);
    };
    session.on('error', end);
    once(session, 'connect')
      .then(() => exchange(session, method, request, token))
      .then(resolve)
      .then(() => end(null), end);
  });
}

async function exchange<I extends object, O extends object>(
  session: ClientHttp2Session,
  { path, input, output }: MethodDescriptor<I, O, 'unary'>,
  request: I,
  token: string | undefined,
): Promise<O> {
  const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers' };
  const stream = session.request(token === undefined ? headers : { ...headers, token });
  // The status is in the trailers, or in the headers of an answer that has nothing else.
  const fields: IncomingHttpHeaders = {};
  for (const event of ['response', 'trailers']) stream.on(event, (more) => Object.assign(fields, more));
  stream.end(encodeGrpcMessage(input, request));
  const reader = new GrpcMessageReader(MAX_ANSWER_BYTES);
  let answer: O | undefined;
  for await (const chunk of stream) {
    if (!fields['content-type']?.startsWith('application/grpc')) break;
    reader.push(chunk, (payload) => (answer = output.decode(payload)));
  }
  const status = fields['grpc-status'];
  if (status === undefined && fields[':status'] !== undefined) throw new Error(`HTTP ${fields[':status']}, not gRPC`);
  if (status !== undefined && status !== '0') {
    throw new RpcError(Number(status) as StatusCode, decodeGrpcStatusText(String(fields['grpc-message'] ?? '')));
  }
  if (answer === undefined) throw new Error('the connection was closed without an answer');
  return answer;
}
