/**
 * The gRPC server: connections of the client port with HTTP/2. Calls go to the same target as those over JSON and
 * WebSocket. A request that is not gRPC goes to the HTTP handler, since a TLS client may choose HTTP/2 for it.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { AbuseLog } from '../calls/abuse-log.js';
import type { Logger } from '../calls/logger.js';
import type { RpcTarget } from '../calls/service-table.js';
import type { HostGuard } from '../http/host-guard.js';
import { serveHttpStream } from '../http2/http-stream.js';
import type { Http2Options } from '../http2/http2-connection.js';
import type { Http2Stream } from '../http2/http2-stream.js';
import type { HeaderMap } from '../http2/request-headers.js';
import type { CertificateRelay } from '../tls/certificate-relay.js';
import { type GrpcServerOptions, http2Options } from './connection-options.js';
import { GrpcConnection } from './grpc-connection.js';

/** How much larger than a request a message may be: the same as in etcd. */
const MESSAGE_OVERHEAD_BYTES = 512 * 1024;
/** How often overdue requests are looked for; so one may take up to twice as long. */
const SWEEP_INTERVAL_MS = 30_000;

export interface GrpcServerDeps {
  readonly target: RpcTarget;
  readonly guard: HostGuard;
  readonly logger: Logger;
  readonly relay?: CertificateRelay | undefined;
  /** Requests over HTTP/2 that are not gRPC. */
  readonly onRequest: (request: IncomingMessage, response: ServerResponse) => void;
}

export class GrpcServer {
  readonly target: RpcTarget;
  readonly logger: Logger;
  readonly abuseLog: AbuseLog;
  readonly guard: HostGuard;
  readonly relay: CertificateRelay | undefined;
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
    this.guard = deps.guard;
    this.relay = deps.relay;
    this.maxMessageBytes = options.maxRequestBytes + MESSAGE_OVERHEAD_BYTES;
    this.#http2 = http2Options(options);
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

  serveHttp(stream: Http2Stream, headers: HeaderMap, client: string): void {
    serveHttpStream(stream, headers, this.#deps.onRequest, client);
  }

  #sweep(): void {
    for (const session of this.#sessions) session.sweep(this.tick);
    this.tick += 1;
  }
}
