/**
 * The gRPC server: connections of the client port with HTTP/2. Calls go to the same target as those over JSON and
 * WebSocket. A request that is not gRPC goes to the HTTP handler, since a TLS client may choose HTTP/2 for it.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { StatusCode } from '@understudy/protocol';
import type { Logger } from '../calls/logger.js';
import type { RpcTarget } from '../calls/service-table.js';
import { AbuseLog } from '../http/abuse-log.js';
import type { HostGuard } from '../http/host-guard.js';
import { serveHttpStream } from '../http2/http-stream.js';
import type { Http2Options } from '../http2/http2-connection.js';
import type { Http2Stream } from '../http2/http2-stream.js';
import type { HeaderMap } from '../http2/request-headers.js';
import { GrpcConnection } from './grpc-connection.js';
import type { GrpcHeadersOrRefusal } from './grpc-request.js';
import type { KeepAliveOptions } from './keep-alive.js';

/** How much larger than a request a message may be: the same as in etcd. */
const MESSAGE_OVERHEAD_BYTES = 512 * 1024;
const MAX_HEADER_LIST_BYTES = 16 * 1024;
/** The bytes that a client may send on one stream before it is granted more. */
const STREAM_WINDOW_BYTES = 256 * 1024;
/** The same, on all streams of a connection together. */
const CONNECTION_WINDOW_BYTES = 4 * 1024 * 1024;
const HANDSHAKE_TIMEOUT_MS = 30_000;
/** How often overdue requests are looked for; so one may take up to twice as long. */
const SWEEP_INTERVAL_MS = 30_000;

export interface GrpcServerOptions extends KeepAliveOptions {
  /** `--max-request-bytes`. */
  readonly maxRequestBytes: number;
  /** Calls and streams of one connection at once. */
  readonly maxConcurrentStreams: number;
  /** From the first bytes of a connection to its settings, milliseconds. Default 30 s. */
  readonly handshakeTimeoutMs?: number;
}

export interface GrpcServerDeps {
  readonly target: RpcTarget;
  readonly guard: HostGuard;
  readonly logger: Logger;
  /** Requests over HTTP/2 that are not gRPC. */
  readonly onRequest: (request: IncomingMessage, response: ServerResponse) => void;
}

export class GrpcServer {
  readonly target: RpcTarget;
  readonly logger: Logger;
  readonly abuseLog: AbuseLog;
  readonly options: GrpcServerOptions;
  readonly maxMessageBytes: number;
  /** Bytes of messages since the start. */
  readonly figures = { receivedBytes: 0, sentBytes: 0 };
  /** Counts the checks for overdue requests. */
  tick = 0;
  readonly #deps: GrpcServerDeps;
  readonly #http2: Http2Options;
  readonly #sessions = new Set<GrpcConnection>();
  readonly #sweeps: NodeJS.Timeout;

  constructor(deps: GrpcServerDeps, options: GrpcServerOptions) {
    this.#deps = deps;
    this.target = deps.target;
    this.logger = deps.logger;
    this.abuseLog = new AbuseLog(deps.logger);
    this.options = options;
    this.maxMessageBytes = options.maxRequestBytes + MESSAGE_OVERHEAD_BYTES;
    this.#http2 = {
      maxConcurrentStreams: options.maxConcurrentStreams,
      maxHeaderListBytes: MAX_HEADER_LIST_BYTES,
      streamWindowBytes: STREAM_WINDOW_BYTES,
      connectionWindowBytes: CONNECTION_WINDOW_BYTES,
      handshakeTimeoutMs: options.handshakeTimeoutMs ?? HANDSHAKE_TIMEOUT_MS,
    };
    this.#sweeps = setInterval(() => this.#sweep(), SWEEP_INTERVAL_MS);
  }

  /** Accepts a connection that begins with the preface of HTTP/2. */
  accept(socket: Duplex, commonName?: string): void {
    this.#sessions.add(new GrpcConnection(this, socket, this.#http2, commonName));
  }

  /** Asks every client to use another connection; running calls may finish. */
  drain(): void {
    for (const session of this.#sessions) session.drain();
  }

  close(): void {
    clearInterval(this.#sweeps);
    for (const session of this.#sessions) session.close();
  }

  // ---- called by connections ----

  forget(session: GrpcConnection): void {
    this.#sessions.delete(session);
  }

  /** A web page may call over gRPC only if it may use JSON too. */
  refuseOrigin(headers: HeaderMap): Extract<GrpcHeadersOrRefusal, { ok: false }> | null {
    const { origin } = headers;
    if (origin === undefined) return null;
    const verdict = this.#deps.guard.check(headers[':authority'] ?? headers['host'], origin);
    if (verdict.ok) return null;
    const { text } = verdict;
    return {
      ok: false,
      status: { code: StatusCode.PERMISSION_DENIED, text, retryable: false, outcome: 'not-applied' },
    };
  }

  serveHttp(stream: Http2Stream, headers: HeaderMap, client: string): void {
    serveHttpStream(stream, headers, this.#deps.onRequest, client);
  }

  #sweep(): void {
    for (const session of this.#sessions) session.sweep(this.tick);
    this.tick += 1;
  }
}
