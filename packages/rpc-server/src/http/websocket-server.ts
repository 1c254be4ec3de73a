/**
 * WebSocket connections of the client port: native ones with the subprotocol `understudy.v1`, and streams of the JSON
 * gateway. For native ones, `ServerSession` of `protocol` handles frames, calls and limits; this file connects it to
 * the socket, and `native-calls.ts` to the dispatcher.
 */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import {
  etcdErrors,
  findMethodByHttpPath,
  type MethodDescriptor,
  RpcError,
  ServerSession,
  type SessionTransport,
  SUBPROTOCOL,
} from '@understudy/protocol';
import { runInBackground } from '@understudy/protocol/internal';
import { type WebSocket, WebSocketServer } from 'ws';
import { AbuseLog, addressOf } from '../calls/abuse-log.js';
import type { Logger } from '../calls/logger.js';
import type { RpcTarget } from '../calls/service-table.js';
import type { CertificateRelay } from '../tls/certificate-relay.js';
import { admitUpgrade } from './admit-request.js';
import { closeWith, rawHttpResponse } from './closing-response.js';
import { forwardedBy, wasForwarded } from './forwarded.js';
import type { HostGuard } from './host-guard.js';
import { pathOf } from './http-request.js';
import { maxJsonBytes } from './json-bytes.js';
import { serveJsonSocket } from './json-websocket.js';
import { NativeCalls, type Origin } from './native-calls.js';
import { WebSocketIntake } from './websocket-intake.js';

/** How often connections are pinged. */
const PING_INTERVAL_MS = 10_000;
/** A connection is closed after so many pings without an answer. On a slow line, answers to pings wait behind data. */
const MAX_SILENT_PINGS = 3;
/** A frame has several requests; there is always room for one of the largest size. */
const FRAME_HEADROOM_BYTES = 1024 * 1024;
const MIN_FRAME_BYTES = 8 * 1024 * 1024;
const CLOSE_PROTOCOL_ERROR = 1002;
const CLOSE_GOING_AWAY = 1001;
const BINARY = { binary: true, compress: false } as const;
export const GOODBYE = 'the server is stopping';

export interface AnsweringMember {
  readonly id: number;
  readonly clusterId: number;
  readonly logger: Logger;
}

export interface WebSocketRpcServerDeps {
  readonly dispatcher: RpcTarget;
  readonly guard: HostGuard;
  /** The ids of this member and its cluster, which are sent to every client. */
  readonly member: AnsweringMember;
  /** See `RpcBackendDeps`. */
  readonly refusesWrites?: (() => boolean) | undefined;
  readonly relay?: CertificateRelay | undefined;
}

interface Connection {
  readonly socket: WebSocket;
  readonly intake: WebSocketIntake;
  readonly session: ServerSession;
  /** Pings since the client last sent something. */
  silentPings: number;
}

export class WebSocketRpcServer {
  readonly #deps: WebSocketRpcServerDeps;
  readonly #maxFrameBytes: number;
  readonly #maxJsonBytes: number;
  readonly #server: WebSocketServer;
  /** For the streams of the JSON gateway, whose messages have the limit of its bodies. */
  readonly #jsonServer: WebSocketServer;
  readonly #connections = new Set<Connection>();
  /** Functions that end the open JSON streams. */
  readonly #jsonStreams = new Set<(error: unknown) => void>();
  readonly #abuseLog: AbuseLog;
  readonly #pings: NodeJS.Timeout;

  constructor(deps: WebSocketRpcServerDeps, options: { readonly maxRequestBytes: number }) {
    this.#deps = deps;
    this.#abuseLog = new AbuseLog(deps.member.logger);
    this.#maxFrameBytes = Math.max(MIN_FRAME_BYTES, options.maxRequestBytes + FRAME_HEADROOM_BYTES);
    this.#maxJsonBytes = maxJsonBytes(options.maxRequestBytes);
    this.#server = new WebSocketServer({
      noServer: true,
      clientTracking: false,
      perMessageDeflate: false,
      maxPayload: this.#maxFrameBytes,
      skipUTF8Validation: true,
      handleProtocols: () => SUBPROTOCOL,
    });
    this.#jsonServer = new WebSocketServer({
      ...this.#server.options,
      maxPayload: this.#maxJsonBytes,
    });
    this.#pings = setInterval(() => this.#pingAll(), PING_INTERVAL_MS);
  }

  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer, commonName?: string): void {
    if (!admitUpgrade(this.#deps.guard, request, socket)) return;
    if (!isNativeUpgrade(request)) {
      const method = findMethodByHttpPath(pathOf(request));
      if (method !== undefined && method.kind !== 'unary') {
        this.#jsonServer.handleUpgrade(request, socket, head, (accepted) =>
          this.#openJson(method, request, accepted, socket),
        );
        return;
      }
      closeWith(socket, rawHttpResponse('400 Bad Request', `WebSocket clients must use subprotocol ${SUBPROTOCOL}`));
      return;
    }
    const client = addressOf(socket);
    const { relay } = this.#deps;
    const login = wasForwarded(request.headers)
      ? relay?.loginIn(request.headers, socket)
      : { commonName, certificate: commonName === undefined ? undefined : relay?.callerOf(socket) };
    const from = { client, ...login, forwardedBy: forwardedBy(request.headers) };
    this.#server.handleUpgrade(request, socket, head, (accepted) => this.#open(accepted, socket, client, from));
  }

  /** Asks every client to connect to another member. */
  drain(): void {
    for (const { session } of this.#connections) session.goaway(GOODBYE);
  }

  close(): void {
    clearInterval(this.#pings);
    for (const end of this.#jsonStreams) end(RpcError.from(etcdErrors.stopped));
    for (const { socket, session } of this.#connections) {
      session.flush();
      socket.close(CLOSE_GOING_AWAY, GOODBYE);
    }
  }

  #openJson(method: MethodDescriptor, request: IncomingMessage, socket: WebSocket, raw: Duplex): void {
    const intake = new WebSocketIntake(socket, raw, this.#maxJsonBytes);
    const end = serveJsonSocket(this.#deps.dispatcher, method, request, socket, intake);
    this.#jsonStreams.add(end);
    socket.once('close', () => this.#jsonStreams.delete(end));
  }

  #open(socket: WebSocket, raw: Duplex, client: string, from: Origin): void {
    const { member, dispatcher, refusesWrites } = this.#deps;
    const intake = new WebSocketIntake(socket, raw, this.#maxFrameBytes);
    const flush = (): void => session.flush();
    const session: ServerSession = new ServerSession(
      {
        transport: this.#transport(socket, intake, client, () => session.drained()),
        handler: new NativeCalls({ dispatcher, logger: member.logger, from, memory: intake.connection, flush }),
      },
      { memberId: member.id, clusterId: member.clusterId, maxFrameBytes: this.#maxFrameBytes },
    );
    const connection: Connection = { socket, intake, session, silentPings: 0 };
    this.#connections.add(connection);
    socket.binaryType = 'nodebuffer';
    socket.on('message', (frame: Buffer, isBinary: boolean) => {
      connection.silentPings = 0;
      // A standby passes on the bytes of a WebSocket unread, so it cannot move the client to another member itself.
      if (from.forwardedBy !== undefined && refusesWrites?.()) session.goaway('this member takes no writes');
      if (isBinary) session.receive(frame);
      else socket.close(CLOSE_PROTOCOL_ERROR, 'frames are binary');
    });
    socket.on('pong', () => {
      connection.silentPings = 0;
    });
    // An error is followed by 'close'; without a listener for 'error', the process would end.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.#connections.delete(connection);
      session.close();
    });
  }

  #transport(socket: WebSocket, intake: WebSocketIntake, client: string, drained: () => void): SessionTransport {
    return {
      send: (frame) => {
        socket.send(frame, BINARY, drained);
        intake.connection.measure();
      },
      schedule: (flush) => process.nextTick(flush),
      fail: (error) => {
        this.#abuseLog.log(client, error.message);
        socket.close(CLOSE_PROTOCOL_ERROR, closeReason(error.message));
      },
      bufferedBytes: () => socket.bufferedAmount,
      keptBytes: () => intake.connection.budget.writeBufferBytes,
      pauseReading: () => intake.pause(),
      resumeReading: () => intake.resume(),
    };
  }

  /** Each ping is a system call, and thousands in one turn would delay a heartbeat. */
  #pingAll(): void {
    const connections = this.#connections.values();
    void runInBackground(() => {
      const { done, value } = connections.next();
      if (!done) pingOrDisconnect(value);
      return !done;
    });
  }
}

function pingOrDisconnect(connection: Connection): void {
  // A ping behind unread data would prove nothing: then TCP detects whether the client is still there.
  // Neither can an answer be read while the connection waits for memory.
  if (connection.socket.bufferedAmount > 0 || connection.intake.isWaiting) {
    connection.silentPings = 0;
  } else if (connection.silentPings < MAX_SILENT_PINGS) {
    connection.silentPings += 1;
    connection.socket.ping();
  } else {
    connection.socket.terminate();
  }
}

export function isNativeUpgrade({ headers }: IncomingMessage): boolean {
  return (headers['sec-websocket-protocol'] ?? '').split(',').some((name) => name.trim() === SUBPROTOCOL);
}

/** At most 123 bytes are allowed. The text may quote the client, so it is reduced to ASCII, one byte each. */
function closeReason(text: string): string {
  return text.replace(/[^\x20-\x7e]/g, '?').slice(0, 120);
}
