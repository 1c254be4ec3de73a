/** One HTTP/2 connection of the client port, with its calls and their memory. */
import type { Duplex } from 'node:stream';
import { etcdErrors, findMethodByPath, IdTable, RpcError, StatusCode } from '@understudy/protocol';
import { addressOf } from '../calls/abuse-log.js';
import type { CertificateLogin } from '../calls/service-table.js';
import { Http2Connection, type Http2Host, type Http2Options } from '../http2/http2-connection.js';
import type { Http2Stream } from '../http2/http2-stream.js';
import type { HeaderMap } from '../http2/request-headers.js';
import { memoryOf } from '../memory/client-memory.js';
import type { ConnectionMemory } from '../memory/connection-memory.js';
import { admitCall, refuseLargeHeaders, refuseWithText } from './admit-call.js';
import { trailersOnly } from './grpc-answer.js';
import type { GrpcCall } from './grpc-call.js';
import { type GrpcHeadersOrRefusal, isGrpcRequest, readGrpcHeaders } from './grpc-request.js';
import type { GrpcServer } from './grpc-server.js';
import { shapesOf } from './shapes.js';
import { StreamingCall } from './streaming-call.js';
import { UnaryCall } from './unary-call.js';

export class GrpcConnection implements Http2Host {
  readonly server: GrpcServer;
  /** From the certificate that the client had to show. */
  readonly ownLogin: CertificateLogin | undefined;
  /** From the certificate that a standby has sent for its client. A forwarded connection has only one client. */
  forwardedLogin: CertificateLogin | undefined = undefined;
  readonly #socket: Duplex;
  readonly client: string;
  readonly memory: ConnectionMemory;
  readonly shapes: readonly object[];
  readonly #connection: Http2Connection;
  readonly #maxCalls: number;
  readonly #calls = new IdTable<GrpcCall>();
  /**
   * Calls that still run after their client has cancelled: they count, since cancelling would otherwise bypass the
   * limit.
   */
  #detached = 0;

  constructor(server: GrpcServer, socket: Duplex, options: Http2Options, commonName: string | undefined) {
    this.server = server;
    this.client = addressOf(socket);
    this.ownLogin = commonName === undefined ? undefined : { commonName, certificate: server.relay?.callerOf(socket) };
    this.#socket = socket;
    this.memory = memoryOf(socket);
    this.#maxCalls = options.maxConcurrentStreams;
    this.#connection = new Http2Connection(socket, this, options);
    this.shapes = shapesOf(this, this.#connection);
  }

  /** Asks the client to use another connection for new calls; open ones may finish. */
  drain(): void {
    this.#connection.goAway();
  }

  /** Ends the open calls, then the connection, after the written bytes. */
  close(): void {
    for (const call of this.#calls.values()) call.fail(RpcError.from(etcdErrors.stopped));
    this.#connection.goAway();
  }

  /** Refuses requests of one message that have not sent it since `tick`. */
  sweep(tick: number): void {
    for (const call of this.#calls.values()) {
      if (call.startedTick >= tick || call.settled) continue;
      const text = 'the request did not arrive in time';
      call.fail(new RpcError(StatusCode.DEADLINE_EXCEEDED, text, { outcome: 'not-applied' }));
    }
  }

  // ---- for the calls ----

  forget(call: GrpcCall): void {
    this.#calls.delete(call.id);
  }

  detached(change: number): void {
    this.#detached += change;
  }

  received(bytes: number): void {
    this.server.figures.receivedBytes += bytes;
  }

  sent(bytes: number): void {
    this.server.figures.sentBytes += bytes;
  }

  onDefect(error: unknown, method?: string): void {
    this.server.logger.error({ err: error, method }, 'a call failed with an unexpected error');
  }

  // ---- events of the client ----

  onStream(stream: Http2Stream, headers: HeaderMap): void {
    const path = headers[':path'] ?? '';
    if (!isGrpcRequest(headers)) {
      this.forwardedLogin ??= this.server.relay?.loginIn(headers, this.#socket);
      if (headers[':method'] === 'POST' && findMethodByPath(path) !== undefined)
        refuseWithText(stream, 415, 'gRPC has the content type application/grpc');
      else this.server.serveHttp(stream, headers, this.client);
      return;
    }
    if (!admitCall(this.server.guard, stream, headers)) return;
    const head = this.#refusal() ?? readGrpcHeaders(path, headers);
    if (!head.ok) {
      stream.sendHeaders(trailersOnly(head.status), true);
      return;
    }
    const call =
      head.method.kind === 'unary' ? new UnaryCall(this, stream, head) : new StreamingCall(this, stream, head);
    this.#calls.add(call);
    stream.listener = call;
    if (!call.memory.open(head.method, head.token?.length)) call.fail(call.memory.refusal());
    else if (call instanceof StreamingCall) call.open();
  }

  readonly onLargeHeaders = refuseLargeHeaders;

  onClose(reason: string | null): void {
    this.server.forget(this);
    if (reason !== null) this.server.abuseLog.log(this.client, reason);
  }

  #refusal(): GrpcHeadersOrRefusal | null {
    const tooMuch = this.#calls.size + this.#detached >= this.#maxCalls;
    return tooMuch ? { ok: false, status: etcdErrors.tooManyRequests } : null;
  }
}
