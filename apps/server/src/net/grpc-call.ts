/** One unary gRPC call to another machine, on a connection of its own, with limits on bytes and time. */
import { connect } from 'node:http2';
import type { ConnectionOptions } from 'node:tls';
import { GrpcChannel } from '@understudy/protocol/internal';
import { dialDeadline } from '@understudy/rpc-server';
import { systemNames } from './dns/names.js';

const MAX_RESPONSE_BYTES = 4 * 1024 * 1024;

export interface GrpcCallOptions {
  readonly timeoutMs: number;
  readonly tls: ConnectionOptions;
  readonly token?: string | undefined;
  readonly signal?: AbortSignal;
}

/** Takes and returns encoded messages. A failed call rejects with an RpcError: UNAVAILABLE if the connection failed. */
export async function grpcCall(
  endpoint: string,
  path: string,
  request: Uint8Array,
  { timeoutMs, tls, token, signal }: GrpcCallOptions,
): Promise<Uint8Array> {
  signal?.throwIfAborted();
  let channel: GrpcChannel | undefined;
  const onAbort = (): void => channel?.close(signal?.reason);
  const onTimeout = (): void => channel?.close(new Error(`no answer within ${timeoutMs} ms`));
  const deadline = dialDeadline(timeoutMs, onTimeout, systemNames.lookup);
  signal?.addEventListener('abort', onAbort);
  try {
    channel = new GrpcChannel(connect(endpoint, { ...tls, lookup: deadline.lookup }), MAX_RESPONSE_BYTES);
    return await channel.unary(path, request, { token });
  } finally {
    signal?.removeEventListener('abort', onAbort);
    deadline.cancel();
    channel?.close();
  }
}
