/**
 * The client port and the metrics port. They are bound first, so that a port in use is detected before any data is
 * touched, and answer 503 while there is neither a member nor a standby behind them.
 */
import { once } from 'node:events';
import type { Server as HttpServer, IncomingMessage, ServerResponse } from 'node:http';
import type { Server, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { closeWith, rawHttpResponse } from '../http/closing-response.js';
import type { DescriptorReserves } from '../http/descriptor-reserve.js';
import { wasForwarded } from '../http/forwarded.js';
import type { HostGuard } from '../http/host-guard.js';
import { answerText } from '../http/http-answer.js';
import { createHttpServer } from '../http/http-server.js';
import { bindUrls, type Listen, listenOnSystem } from '../http/listeners.js';
import { answerUnavailable } from '../http/unavailable.js';
import { type ClientMemory, memoryOf } from '../memory/client-memory.js';
import { Http2Forwarding } from '../proxy/forward-http2.js';
import type { DialTls, TlsCertificates } from '../tls/tls-certificates.js';
import { awaitFirstRequest } from './first-request.js';
import type { HttpRoutes } from './http-routes.js';
import { answerProbe, type ProbeSource, type VersionReport } from './probes.js';
import {
  CLIENT_PORT_TIMEOUTS,
  type ClientPortTimeouts,
  type ConnectionHandlers,
  createDetectingServer,
  createHttp1,
} from './protocol-detection.js';

/** Handles the connections of the client port: a member or a standby. */
export interface ClientBackend {
  onRequest(request: IncomingMessage, response: ServerResponse): void;
  /** `commonName` is the one of the client's certificate, if clients must have one; here and below. */
  onUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer, commonName?: string): void;
  /** For a connection that begins with the HTTP/2 preface. After `close`, the backend must close the socket. */
  onHttp2(socket: Socket, commonName?: string): void;
  /** Asks every client to connect to another member; open requests may finish. */
  drain(): void;
  /** Ends every session, after the data that is already written. */
  close(): void;
}

/** The probes while nothing is behind the port. */
const starting = (version: VersionReport, reason: () => string): ProbeSource => ({
  version,
  live: () => true,
  notReady: async () => reason(),
  // An empty page would mean that there are no metrics.
  metrics: () => Promise.reject(new Error('starting')),
});

/** How long unsent data may take to be sent when the port closes. */
const CLOSE_TIMEOUT_MS = 500;

/** With the ports that the system chose. */
export interface ServedUrls {
  readonly client: readonly string[];
  readonly http: readonly string[];
  readonly metrics: readonly string[];
}

export class ClientPort {
  /** Served before the backend, and without one. A backend gets them for its HTTP/2 connections. */
  readonly routes: HttpRoutes | undefined;
  /** Serves the routes over HTTP/2 while there is no backend: a browser chooses that for TLS. */
  readonly #routesAlone: Http2Forwarding | undefined;
  readonly #timeouts: ClientPortTimeouts;
  readonly #http1: HttpServer;
  readonly #handlers: ConnectionHandlers;
  readonly #sockets = new Set<Socket>();
  /** Those of `#sockets` that the backend closes, after their unsent data. */
  readonly #http2Sockets = new WeakSet<Socket>();
  /** Hands over the HTTP/2 connections that were made without a backend, and have sent no request. */
  readonly #awaitingBackend = new Set<() => void>();
  #servers: readonly Server[] = [];
  #metricsServers: readonly Server[] = [];
  #tls: TlsCertificates | null = null;
  #backend: ClientBackend | null = null;
  readonly #starting: ProbeSource;
  #probes: ProbeSource;
  #waitsFor = 'starting';
  #draining = false;

  /** `memory` limits the clients of every backend. All ports without one share a budget of 512 MiB. */
  constructor(
    version: VersionReport,
    timeouts: ClientPortTimeouts = CLIENT_PORT_TIMEOUTS,
    routes?: HttpRoutes,
    memory?: ClientMemory,
  ) {
    this.routes = routes;
    this.#routesAlone =
      routes &&
      new Http2Forwarding({
        ...{ routes, guard: routes.guard, tls: undefined, targets: () => [] },
        refusal: () => ({ text: this.#waitsFor, redirect: null }),
        onDefect: (err) => routes.logger.error({ err }, 'a connection failed because of an internal error'),
      });
    this.#starting = starting(version, () => this.#waitsFor);
    this.#probes = this.#starting;
    this.#timeouts = timeouts;
    this.#handlers = {
      onConnection: (socket) => (memory === undefined ? memoryOf(socket) : memory.accept(socket)),
      onRequest: (request, response) => this.#request(request, response),
      onUpgrade: (request, socket, head) => {
        memoryOf(socket).budget.pace.received();
        if (this.#backend === null) closeWith(socket, rawHttpResponse('503 Service Unavailable', this.#waitsFor));
        else {
          // A forwarded request has the certificate of the standby, not of the user.
          const commonName = wasForwarded(request.headers) ? undefined : this.#commonName(socket);
          this.#backend.onUpgrade(request, socket, head, commonName);
        }
      },
      onHttp2: (socket) => {
        if (this.#backend !== null || routes === undefined) this.#http2(socket);
        else awaitFirstRequest(socket, this.#awaitingBackend, () => this.#http2(socket));
      },
    };
    this.#http1 = createHttp1(this.#handlers, timeouts);
  }

  /** `tls` is required if there are https URLs. Resolves with the URLs as they are served. */
  async listen(
    clientUrls: readonly string[],
    metricsUrls: readonly string[],
    guard: HostGuard,
    tls: TlsCertificates | null,
    reserves: DescriptorReserves | null = null,
    listen: Listen = listenOnSystem,
    httpUrls: readonly string[] = [],
  ): Promise<ServedUrls> {
    this.#tls = tls;
    const client = await this.#bind(clientUrls, 'listen-client-urls', reserves, listen);
    const http = await this.listenAlso(httpUrls, reserves, listen);
    const createMetricsServer = (secure: boolean): Server =>
      createHttpServer({}, secure ? tls : null, (request, response) => this.#metrics(guard, request, response));
    const metrics = await bindUrls(metricsUrls, 'listen-metrics-urls', createMetricsServer, reserves?.members, listen);
    this.#metricsServers = metrics.servers;
    return { client, http, metrics: metrics.urls };
  }

  /** After `listen`: serves more URLs, as its `httpUrls`. Resolves to them as they are served; throws PortError. */
  listenAlso(
    urls: readonly string[],
    reserves: DescriptorReserves | null = null,
    listen: Listen = listenOnSystem,
  ): Promise<readonly string[]> {
    return this.#bind(urls, 'listen-client-http-urls', reserves, listen);
  }

  async #bind(
    urls: readonly string[],
    flag: string,
    reserves: DescriptorReserves | null,
    listen: Listen,
  ): Promise<readonly string[]> {
    const createServer = (secure: boolean): Server =>
      createDetectingServer(this.#http1, this.#handlers, this.#sockets, this.#timeouts, secure ? this.#tls : null);
    const bound = await bindUrls(urls, flag, createServer, reserves?.clients, listen);
    this.#servers = [...this.#servers, ...bound.servers];
    return bound.urls;
  }

  /** Null without TLS. */
  get certificates(): TlsCertificates | null {
    return this.#tls;
  }

  /** The TLS options for connections to the client ports of other members; undefined without TLS. */
  get dialTls(): DialTls | undefined {
    return this.#tls?.dial;
  }

  #metrics(guard: HostGuard, request: IncomingMessage, response: ServerResponse): void {
    request.resume();
    const verdict = guard.check(request.headers.host, request.headers.origin);
    if (!verdict.ok) answerText(response, 403, verdict.text);
    else if (!answerProbe(this.#probes, request, response)) answerText(response, 404, 'not found');
  }

  #commonName(socket: Duplex): string | undefined {
    return socket instanceof TLSSocket ? this.#tls?.commonName(socket) : undefined;
  }

  open(backend: ClientBackend, probes: ProbeSource): void {
    this.#probes = probes;
    this.#backend = backend;
    this.#routesAlone?.close();
    for (const proceed of this.#awaitingBackend) proceed();
  }

  /** What requests and probes are told while there is no backend, until `release`. */
  explainWait(reason: string): void {
    this.#waitsFor = reason;
  }

  /** The reason of `explainWait`, or `starting`. */
  get waitsFor(): string {
    return this.#waitsFor;
  }

  /** Detaches the backend. The ports stay bound and answer 503 until there is another one. */
  release(): void {
    const backend = this.#backend;
    this.#backend = null;
    this.#waitsFor = 'starting';
    this.#probes = this.#starting;
    backend?.drain();
    backend?.close();
  }

  /** Accepts no new connections; open requests may finish. */
  drain(): void {
    this.#draining = true;
    for (const server of this.#servers) server.close();
    this.#backend?.drain();
    this.#http1.closeIdleConnections();
  }

  /** Unsent data is still sent, for at most `CLOSE_TIMEOUT_MS`. */
  async close(): Promise<void> {
    for (const server of [...this.#servers, ...this.#metricsServers]) server.close();
    for (const server of this.#metricsServers) (server as HttpServer).closeAllConnections();
    this.#backend?.close();
    this.#routesAlone?.close();
    this.#http1.close();
    const sockets = [...this.#sockets].filter((socket) => !socket.destroyed);
    const closed = sockets.map((socket) => once(socket, 'close').catch(() => undefined));
    const cut = setTimeout(() => {
      for (const socket of sockets) socket.destroy();
    }, CLOSE_TIMEOUT_MS);
    for (const socket of sockets) if (!this.#http2Sockets.has(socket)) socket.destroySoon();
    await Promise.all(closed);
    clearTimeout(cut);
  }

  #http2(socket: Socket): void {
    if ((this.#backend ?? this.#routesAlone) === undefined || this.#draining) {
      closeWith(socket);
      return;
    }
    this.#http2Sockets.add(socket);
    if (this.#backend === null) this.#routesAlone?.accept(socket);
    else this.#backend.onHttp2(socket, this.#commonName(socket));
  }

  #request(request: IncomingMessage, response: ServerResponse): void {
    const { pace } = memoryOf(request.socket).budget;
    pace.received();
    // A body takes time also if it is forwarded or discarded. An earlier listener would make it flow too soon.
    request.once('resume', () => request.on('data', () => pace.received()));
    if (this.routes?.handle(request, response)) return;
    if (this.#backend !== null) {
      this.#backend.onRequest(request, response);
      return;
    }
    request.resume();
    if (!answerProbe(this.#starting, request, response)) answerUnavailable(request, response, this.#waitsFor);
  }
}
