/**
 * WebSocket connections of the client port: native ones with the subprotocol `understudy.v1`, and streams of the JSON
 * gateway. For native ones, `ServerSession` of `protocol` handles frames, calls and limits; this file connects it to
 * the socket and the dispatcher.
 */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import {
  etcdErrors,
  findMethodByHttpPath,
  type MessageType,
  type MethodDescriptor,
  RpcError,
  type ServerCall,
  type ServerHandler,
  ServerSession,
  type ServerStream,
  type SessionTransport,
  SUBPROTOCOL,
} from '@understudy/protocol';
import { type WebSocket, WebSocketServer } from 'ws';
import { AbortableCall } from '../calls/abortable-call.js';
import { AnswerPieces, lengthIfShort } from '../calls/answer-pieces.js';
import { toRpcError } from '../calls/errors.js';
import type { Logger } from '../calls/logger.js';
import { scheduled } from '../calls/scheduled-pieces.js';
import type { Call, CertificateLogin, RpcTarget, StreamHandler } from '../calls/service-table.js';
import type { CertificateRelay } from '../tls/certificate-relay.js';
import { AbuseLog, addressOf } from './abuse-log.js';
import { admitUpgrade } from './admit-request.js';
import { closeWith, rawHttpResponse } from './closing-response.js';
import { forwardedBy, wasForwarded } from './forwarded.js';
import type { HostGuard } from './host-guard.js';
import { pathOf } from './http-request.js';
import { maxJsonBytes } from './json-bytes.js';
import { serveJsonSocket } from './json-websocket.js';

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

/** The same for all calls of a connection. */
type Origin = Pick<Call, 'client' | 'forwardedBy'> & CertificateLogin;

interface Connection {
  readonly socket: WebSocket;
  readonly session: ServerSession;
  /** Pings since the client last sent something. */
  silentPings: number;
}

export class WebSocketRpcServer {
  readonly #deps: WebSocketRpcServerDeps;
  readonly #maxFrameBytes: number;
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
      maxPayload: maxJsonBytes(options.maxRequestBytes),
    });
    this.#pings = setInterval(() => this.#pingAll(), PING_INTERVAL_MS);
  }

  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer, commonName?: string): void {
    if (!admitUpgrade(this.#deps.guard, request, socket)) return;
    if (!isNativeUpgrade(request)) {
      const method = findMethodByHttpPath(pathOf(request));
      if (method !== undefined && method.kind !== 'unary') {
        this.#jsonServer.handleUpgrade(request, socket, head, (accepted) => this.#openJson(method, request, accepted));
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
    this.#server.handleUpgrade(request, socket, head, (accepted) => this.#open(accepted, client, from));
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

  #openJson(method: MethodDescriptor, request: IncomingMessage, socket: WebSocket): void {
    const end = serveJsonSocket(this.#deps.dispatcher, method, request, socket);
    this.#jsonStreams.add(end);
    socket.once('close', () => this.#jsonStreams.delete(end));
  }

  #open(socket: WebSocket, client: string, from: Origin): void {
    const { member, dispatcher, refusesWrites } = this.#deps;
    const session: ServerSession = new ServerSession(
      {
        transport: this.#transport(socket, client, () => session.drained()),
        handler: new SessionHandler(dispatcher, member, from),
      },
      { memberId: member.id, clusterId: member.clusterId, maxFrameBytes: this.#maxFrameBytes },
    );
    const connection: Connection = { socket, session, silentPings: 0 };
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

  #transport(socket: WebSocket, client: string, drained: () => void): SessionTransport {
    return {
      send: (frame) => socket.send(frame, BINARY, drained),
      schedule: (flush) => process.nextTick(flush),
      fail: (error) => {
        this.#abuseLog.log(client, error.message);
        socket.close(CLOSE_PROTOCOL_ERROR, closeReason(error.message));
      },
      bufferedBytes: () => socket.bufferedAmount,
      pauseReading: () => socket.pause(),
      resumeReading: () => socket.resume(),
    };
  }

  #pingAll(): void {
    for (const connection of this.#connections) {
      // A ping behind unread data would prove nothing: then TCP detects whether the client is still there.
      if (connection.socket.bufferedAmount > 0) {
        connection.silentPings = 0;
      } else if (connection.silentPings < MAX_SILENT_PINGS) {
        connection.silentPings += 1;
        connection.socket.ping();
      } else {
        connection.socket.terminate();
      }
    }
  }
}

export function isNativeUpgrade({ headers }: IncomingMessage): boolean {
  return (headers['sec-websocket-protocol'] ?? '').split(',').some((name) => name.trim() === SUBPROTOCOL);
}

/** At most 123 bytes are allowed. The text may quote the client, so it is reduced to ASCII, one byte each. */
function closeReason(text: string): string {
  return text.replace(/[^\x20-\x7e]/g, '?').slice(0, 120);
}

/** The answer is one frame, but other work can run while it is encoded. */
async function respondInPieces(call: ServerCall, pieces: AnswerPieces, from: Origin): Promise<void> {
  try {
    for await (const _ of scheduled(from, pieces.measure())) if (call.done) return;
    const answer = call.reserve(pieces.bytes);
    if (answer === null) return;
    let at = 0;
    for await (const piece of scheduled(from, pieces.encoded())) {
      if (call.done) return;
      answer.body.set(piece, at);
      at += piece.length;
    }
    if (!call.done) call.respondReserved(answer);
  } finally {
    pieces.close();
  }
}

class SessionHandler implements ServerHandler {
  readonly #dispatcher: RpcTarget;
  readonly #member: AnsweringMember;
  readonly #from: Origin;

  constructor(dispatcher: RpcTarget, member: AnsweringMember, from: Origin) {
    this.#dispatcher = dispatcher;
    this.#member = member;
    this.#from = from;
  }

  unary(method: MethodDescriptor, raw: Uint8Array, call: ServerCall): void {
    const { timeoutMs, token, requireLeader } = call;
    const given = new AbortableCall({
      raw,
      timeoutMs: timeoutMs === 0 ? undefined : timeoutMs,
      token,
      client: this.#from.client,
      commonName: this.#from.commonName,
      loginRefusal: this.#from.loginRefusal,
      certificate: this.#from.certificate,
      forwardedBy: this.#from.forwardedBy,
      native: true,
      requireLeader,
    });
    call.onCancel = () => given.abandon();
    const request = method.input.decode(raw);
    this.#dispatcher.unary(method, request, given).then(
      (answer) => this.#respond(call, request, given, answer),
      (error: unknown) => {
        call.fail(toRpcError(error));
        this.#dispatcher.unaryEnded?.(method, request, given, 0);
      },
    );
  }

  async #respond(call: ServerCall, request: object, given: Call, answer: object): Promise<void> {
    let bytes: number | null = null;
    try {
      const { output } = call.method;
      bytes = lengthIfShort(output, answer);
      if (bytes === null) {
        const pieces = new AnswerPieces(output, answer);
        await respondInPieces(call, pieces, this.#from);
        bytes = pieces.encodedBytes;
      } else {
        call.respond(answer, bytes);
      }
    } catch (error) {
      if (!(error instanceof RpcError)) this.onDefect(error, call.method);
      call.fail(toRpcError(error));
    }
    this.#dispatcher.unaryEnded?.(call.method, request, given, bytes ?? 0);
  }

  open(method: MethodDescriptor, stream: ServerStream): void {
    const handler = this.#dispatcher.stream(
      method,
      {
        send: (message) => {
          const hasRoom = Object.isFrozen(message)
            ? stream.sendBytes(encodedOnce(method.output, message))
            : stream.send(message);
          if (!hasRoom) stream.pauseReading();
          return hasRoom;
        },
        end: (error) => (error === undefined ? stream.end() : stream.fail(toRpcError(error))),
      },
      {
        raw: null,
        timeoutMs: undefined,
        token: stream.token,
        ...this.#from,
        requireLeader: stream.requireLeader,
      },
    );
    stream.onMessage = (payload) => handler.onMessage(method.input.decode(payload));
    stream.onHalfClose = () => handler.onHalfClose();
    stream.onWritable = () => {
      stream.resumeReading();
      handler.onDrain();
    };
    stream.onCancel = () => handler.onClose();
    // In a later turn, since the handler may be sending.
    stream.onEnd = () => void setImmediate(() => this.#close(handler, method));
  }

  #close(handler: StreamHandler, method: MethodDescriptor): void {
    try {
      handler.onClose();
    } catch (error) {
      this.onDefect(error, method);
    }
  }

  onDefect(error: unknown, method: MethodDescriptor): void {
    this.#member.logger.error({ err: error, method: method.path }, 'a call failed with an unexpected error');
  }
}

const encodings = new WeakMap<object, Uint8Array>();

/** A service freezes a message that it sends to many streams, so that all of them share one encoding. */
function encodedOnce(type: MessageType<object>, frozen: object): Uint8Array {
  const bytes = encodings.get(frozen) ?? type.encode(frozen);
  encodings.set(frozen, bytes);
  return bytes;
}
