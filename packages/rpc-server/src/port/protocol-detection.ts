/**
 * Detects the protocol of each connection to the client port by its first bytes. HTTP/1.1 (JSON, probes,
 * WebSocket upgrades) goes to one server; the HTTP/2 preface goes to the gRPC server.
 */
import { createServer as createHttpServer, type Server as HttpServer, type RequestListener } from 'node:http';
import { createServer, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { createServer as createTlsServer, TLSSocket } from 'node:tls';
import { closeWith, rawHttpResponse } from '../http/closing-response.js';
import { withLingeringClose } from '../http/lingering-close.js';
import { enableTcpKeepAlive } from '../http/tcp-keep-alive.js';
import { onWebSocket, type UpgradeListener } from '../http/websocket-upgrades.js';
import type { TlsCertificates } from '../tls/tls-certificates.js';

/** A forwarded TLS connection has over ten listeners for its end, which Node would report as a leak. */
const MAX_SOCKET_LISTENERS = 20;

export interface ConnectionHandlers {
  /** Called for each new connection, before it is read. */
  readonly onConnection?: (socket: Socket) => void;
  readonly onRequest: RequestListener;
  readonly onUpgrade: UpgradeListener;
  /** Takes over a connection that begins with the HTTP/2 preface, which is still unread. */
  readonly onHttp2: (socket: Socket) => void;
}

/** How long a client may take, milliseconds. */
export interface ClientPortTimeouts {
  /** From connecting to the first bytes. */
  readonly firstBytesMs: number;
  /** From the first byte of a request to the end of its headers. */
  readonly headersMs: number;
  /** How often `headersMs` is checked. */
  readonly checkMs: number;
}

export const CLIENT_PORT_TIMEOUTS: ClientPortTimeouts = { firstBytesMs: 30_000, headersMs: 30_000, checkMs: 5_000 };

/** Longer than the usual timeout of proxies, so that a proxy closes first. */
const KEEP_ALIVE_MS = 65_000;
/** HTTP/2 with prior knowledge begins with "PRI * HTTP/2.0"; no HTTP/1.1 method begins with these bytes. */
const HTTP2_PREFACE = Buffer.from('PRI ');

/** The HTTP/1.1 server behind the port; it never listens itself. It must be closed to stop its timers. */
export function createHttp1(handlers: ConnectionHandlers, timeouts: ClientPortTimeouts): HttpServer {
  const server = createHttpServer({
    headersTimeout: timeouts.headersMs,
    connectionsCheckingInterval: timeouts.checkMs,
    // The request of a stream may stay open for ever; other requests have a timeout in `readBody`.
    requestTimeout: 0,
    keepAliveTimeout: KEEP_ALIVE_MS,
  });
  server.on('connection', (socket) => socket instanceof TLSSocket && parseFromStream(socket));
  server.on('request', withLingeringClose(handlers.onRequest));
  onWebSocket(server, handlers.onUpgrade);
  server.on('clientError', refuseUnreadable);
  // Node checks the timeouts of connections only after 'listening'; this server gets its connections by events.
  server.emit('listening');
  return server;
}

/**
 * Node's parser reads directly from a socket's handle, and pauses while an earlier answer is being sent. TLS still delivers
 * the records that it has received, and the paused parser fails on them. Once the socket has had a listener for its data,
 * Node feeds the parser from the stream, where those records wait.
 */
function parseFromStream(socket: TLSSocket): void {
  socket.once('data', () => undefined);
}

/** A server that detects the protocol, with or without TLS. `open` gets its sockets, so that they can be closed. */
export function createDetectingServer(
  http1: HttpServer,
  handlers: ConnectionHandlers,
  open: Set<Socket>,
  timeouts: ClientPortTimeouts,
  tls: TlsCertificates | null,
): Server {
  const onConnection = protocolDetector(http1, handlers, open, timeouts);
  if (tls === null) return createServer({ noDelay: true }, onConnection);
  const server = createTlsServer(
    { ...tls.serverOptions(), noDelay: true, ALPNProtocols: ['h2', 'http/1.1'] },
    onConnection,
  );
  // A failed handshake affects only that client.
  server.on('tlsClientError', (_error, socket) => socket.destroy());
  tls.follow(server);
  return server;
}

function protocolDetector(
  http1: HttpServer,
  handlers: ConnectionHandlers,
  open: Set<Socket>,
  timeouts: ClientPortTimeouts,
): (socket: Socket) => void {
  return (socket) => {
    open.add(socket.setMaxListeners(MAX_SOCKET_LISTENERS));
    handlers.onConnection?.(socket);
    socket.once('close', () => open.delete(socket));
    socket.on('error', () => socket.destroy());
    socket.setTimeout(timeouts.firstBytesMs, () => socket.destroy());
    let first: Buffer = Buffer.alloc(0);
    const onData = (chunk: Buffer): void => {
      first = Buffer.concat([first, chunk]);
      const known = Math.min(first.length, HTTP2_PREFACE.length);
      const maybeHttp2 = first.subarray(0, known).equals(HTTP2_PREFACE.subarray(0, known));
      if (maybeHttp2 && known < HTTP2_PREFACE.length) return;
      socket.removeListener('data', onData);
      socket.setTimeout(0);
      socket.removeAllListeners('timeout');
      socket.pause();
      socket.unshift(first);
      if (maybeHttp2) {
        handlers.onHttp2(socket);
        return;
      }
      enableTcpKeepAlive(socket);
      http1.emit('connection', socket);
      // The HTTP server attaches its reader in this turn; the bytes that were put back must flow after that.
      process.nextTick(() => socket.resume());
    };
    socket.on('data', onData);
  };
}

/** Answers invalid or slow HTTP/1.1 requests. A client of another protocol could not read an answer. */
function refuseUnreadable(error: NodeJS.ErrnoException & { rawPacket?: Buffer }, socket: Duplex): void {
  // The rest is discarded. It must not reach the parser, which may be paused.
  socket.removeAllListeners('data');
  const speaksHttp = error.code !== 'HPE_INVALID_METHOD' || error.rawPacket?.includes(' HTTP/1.') === true;
  if (!socket.writable || !speaksHttp) socket.destroy();
  else if (error.code === 'HPE_HEADER_OVERFLOW') {
    closeWith(socket, rawHttpResponse('431 Request Header Fields Too Large', 'the headers are too large'));
  } else if (error.code === 'ERR_HTTP_REQUEST_TIMEOUT') {
    closeWith(socket, rawHttpResponse('408 Request Timeout', 'the request did not arrive in time'));
  } else {
    closeWith(socket, rawHttpResponse('400 Bad Request', 'this is not an HTTP/1.1 request'));
  }
}
