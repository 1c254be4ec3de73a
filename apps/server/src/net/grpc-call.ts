/** One unary gRPC call to another machine, on a connection of its own, with limits on bytes and time. */
import { connect } from 'node:http2';
import type { ConnectionOptions } from 'node:tls';
import { GrpcChannel, unavailable } from '@understudy/protocol/internal';
import { dialDeadline } from '@understudy/rpc-server';
import { systemNames } from './dns/names.js';

const MAX_RESPONSE_BYTES = 4 * 1024 * 1024;

export interface GrpcCallOptions {
  readonly timeoutMs: number;
  readonly tls: ConnectionOptions;
  readonly token?: string | undefined;
  readonly signal?: AbortSignal;
}

/** Takes and returns encoded messages. Rejects with an RpcError, or with the reason of the signal. */
export async function grpcCall(
  endpoint: string,
  path: string,
  request: Uint8Array,
  { timeoutMs, tls, token, signal }: GrpcCallOptions,
): Promise<Uint8Array> {
  signal?.throwIfAborted();
  let channel: GrpcChannel | undefined;
  // Closing the channel would fail the call only in a later turn of the event loop: too late for a process that exits.
  let interrupt: (error: Error) => void;
  const interrupted = new Promise<never>((_resolve, reject) => {
    interrupt = reject;
  });
  const onAbort = (): void => interrupt(signal?.reason);
  const onTimeout = (): void => interrupt(unavailable(`no answer within ${timeoutMs} ms`));
  const deadline = dialDeadline(timeoutMs, onTimeout, systemNames.lookup);
  signal?.addEventListener('abort', onAbort);
  try {
    channel = new GrpcChannel(connect(endpoint, { ...tls, lookup: deadline.lookup }), MAX_RESPONSE_BYTES);
    return await Promise.race([channel.unary(path, request, { token }), interrupted]);
  } finally {
    signal?.removeEventListener('abort', onAbort);
    deadline.cancel();
    channel?.close();
  }
}
