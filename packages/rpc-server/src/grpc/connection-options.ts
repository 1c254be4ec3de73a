/** The limits of a client's HTTP/2 connection. They are the same whether the port serves its calls or forwards them. */
import type { Http2Options } from '../http2/http2-connection.js';
import type { KeepAliveOptions } from '../http2/keep-alive.js';

export interface GrpcServerOptions extends KeepAliveOptions {
  /** `--max-request-bytes`. */
  readonly maxRequestBytes: number;
  /** Calls and streams of one connection at once. */
  readonly maxConcurrentStreams: number;
  /** From the first bytes of a connection to its settings, milliseconds. Default 30 s. */
  readonly handshakeTimeoutMs?: number;
}

/** The size of a request is checked by the server that executes it. */
export type ConnectionOptions = Omit<GrpcServerOptions, 'maxRequestBytes'>;

export const MAX_HEADER_LIST_BYTES = 16 * 1024;

export function http2Options(options: ConnectionOptions | undefined): Http2Options {
  return {
    maxConcurrentStreams: options?.maxConcurrentStreams ?? 10_000,
    maxHeaderListBytes: MAX_HEADER_LIST_BYTES,
    // A request within the default size limit arrives without a round trip for more window.
    streamWindowBytes: 1536 * 1024,
    connectionWindowBytes: 4 * 1024 * 1024,
    handshakeTimeoutMs: options?.handshakeTimeoutMs ?? 30_000,
    keepAlive: options,
  };
}
