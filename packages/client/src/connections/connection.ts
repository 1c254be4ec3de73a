// One WebSocket to one endpoint, and the session on it. Everything that is issued in one turn of the event loop is sent
// as one frame. A connection is dialled once; a reconnect makes a new object.
import {
  ClientSession,
  type Hello,
  type MethodDescriptor,
  RpcError,
  StatusCode,
  SUBPROTOCOL,
} from '@understudy/protocol';
import type { TlsOptions } from '../contracts/tls-options.js';
import { afterTurn, inBackground } from '../runtime/timers.js';
import type { Endpoint } from './endpoint.js';
import type { Platform } from './platform.js';
import { CHECK_INTERVAL_MS, Silence } from './silence.js';
import type { Socket, SocketEnd } from './socket.js';

export interface ConnectionDeps {
  readonly endpoint: Endpoint;
  readonly tls: TlsOptions | undefined;
  readonly openSocket: Platform['openSocket'];
  readonly events: ConnectionEvents;
}

export interface ConnectionEvents {
  /** The server has said which member and cluster it is. */
  opened(): void;
  /** A call was refused because a limit was reached, and might be accepted now. */
  room(): void;
  /** The server is stopping: it accepts no new calls on this connection. */
  goaway(): void;
  /** Called once, whether the connection was ever open or not, after all its calls have failed. */
  closed(reason: CloseReason): void;
}

export interface CloseReason {
  readonly error: Error;
  /** The leader's URL from a standby's redirect; undefined if the endpoint is no standby. */
  readonly redirect: string | undefined;
}

export interface ConnectionOptions {
  readonly dialTimeoutMs: number;
  readonly keepAliveMs: number;
  readonly maxFrameBytes: number;
  readonly maxBufferedBytes: number;
  readonly streamWindowBytes: number;
}

// How many calls a session may have until the server has announced its limit.
const CALLS_BEFORE_HELLO = 128;

export class Connection {
  readonly endpoint: Endpoint;
  readonly session: ClientSession;
  private readonly socket: Socket;
  private readonly events: ConnectionEvents;
  private readonly maxBufferedBytes: number;
  private readonly silenceTimer: NodeJS.Timeout;
  private readonly silence: Silence;
  private hello: Hello | undefined = undefined;
  // counted in whole messages
  private bytesReceived = 0;
  private bytesSent = 0;
  // a call was refused, so `events.room` must be called when there is room again
  private refused = false;
  private heldFlush: (() => void) | undefined = undefined;
  private wasClosed = false;
  // the connection closes as soon as its calls are answered
  private leaving: { readonly reason: string; readonly timer: NodeJS.Timeout } | undefined = undefined;

  constructor({ endpoint, tls, openSocket, events }: ConnectionDeps, options: ConnectionOptions) {
    this.endpoint = endpoint;
    this.events = events;
    this.maxBufferedBytes = options.maxBufferedBytes;
    this.socket = openSocket(
      {
        endpoint,
        protocol: SUBPROTOCOL,
        tls,
        events: {
          opened: () => this.opened(),
          message: (frame) => this.received(frame),
          closed: (reason) => this.closed(reason),
        },
      },
      options,
    );
    this.session = new ClientSession(
      {
        transport: {
          send: (frame) => {
            this.bytesSent += frame.length;
            this.socket.send(frame, this.sent);
          },
          schedule: (flush) => this.schedule(flush),
          fail: (error) => this.fail(error),
          bufferedBytes: () => this.socket.bufferedBytes,
          pauseReading: () => this.socket.pauseReading(),
          resumeReading: () => this.socket.resumeReading(),
        },
        events: {
          hello: (hello) => {
            this.hello = hello;
          },
          goaway: () => this.events.goaway(),
        },
      },
      {
        maxFrameBytes: options.maxFrameBytes,
        highWaterBytes: options.maxBufferedBytes,
        streamWindowBytes: options.streamWindowBytes,
      },
    );
    this.silence = new Silence(options.keepAliveMs);
    this.silenceTimer = inBackground(
      setInterval(() => this.checkSilence(), Math.min(CHECK_INTERVAL_MS, options.keepAliveMs)),
    );
  }

  /** Calls can be issued. */
  get isOpen(): boolean {
    return !this.wasClosed && this.socket.isOpen;
  }

  /** The server accepts one more call, and the socket more bytes. If not, `events.room` is called later. */
  get hasRoom(): boolean {
    const limit = this.hello?.maxCalls ?? CALLS_BEFORE_HELLO;
    const room = this.session.outstanding < limit && this.socket.bufferedBytes <= this.maxBufferedBytes;
    if (!room) this.refused = true;
    return room;
  }

  /** The server's member id; 0 until its hello has arrived. */
  get memberId(): number {
    return this.hello?.memberId ?? 0;
  }

  /** The server's cluster id; 0 until its hello has arrived. */
  get clusterId(): number {
    return this.hello?.clusterId ?? 0;
  }

  /** To be called after calls ended: others may have been refused before. */
  ended(): void {
    if (this.refused) this.signalRoom();
  }

  /** A call of the client itself, which bypasses all queues. */
  ask<I extends object, O extends object>(
    method: MethodDescriptor<I, O, 'unary'>,
    request: I,
    timeoutMs: number,
  ): Promise<O> {
    return this.session.unary(method, request, { timeoutMs, signal: AbortSignal.timeout(timeoutMs) });
  }

  /** Closes at once; calls in flight fail. */
  close(reason = 'the client closed the connection'): void {
    this.fail(new RpcError(StatusCode.CANCELLED, reason, { outcome: 'unknown' }));
  }

  /** Closes when the unary calls in flight are answered, at the latest after `withinMs`; streams do not delay it. */
  closeAfterCalls(reason: string, withinMs: number): void {
    this.leaving = { reason, timer: inBackground(setTimeout(() => this.close(reason), withinMs)) };
    this.leaveWhenDone();
  }

  private leaveWhenDone(): void {
    if (this.leaving !== undefined && this.session.pendingCalls === 0) this.close(this.leaving.reason);
  }

  private readonly sent = (): void => {
    this.session.drained();
    if (this.refused) this.signalRoom();
  };

  private signalRoom(): void {
    this.refused = false;
    this.events.room();
  }

  // Everything of one turn of the event loop is one frame. The session's hello is queued before the socket is open.
  private schedule(flush: () => void): void {
    if (this.socket.isOpen) afterTurn(flush);
    else this.heldFlush = flush;
  }

  private opened(): void {
    if (!this.wasClosed) this.heldFlush?.();
  }

  private received(frame: Uint8Array | undefined): void {
    if (frame === undefined) {
      this.fail(new Error(`${this.endpoint.name} sent a text message`));
      return;
    }
    this.bytesReceived += frame.length;
    const { hello } = this;
    this.session.receive(frame);
    if (this.hello !== hello && !this.wasClosed) this.events.opened();
    this.leaveWhenDone();
  }

  private checkSilence(): void {
    if (!this.isOpen) return;
    const { bytesRead } = this.socket;
    const verdict = this.silence.check({
      bytesRead: bytesRead ?? this.bytesReceived,
      bytesSent: this.bytesSent,
      // A socket that only counts whole messages looks silent while a long one arrives.
      waiting: this.hello === undefined || (bytesRead !== undefined && this.session.pendingCalls > 0),
    });
    // If the connection ends, the ping fails; that is reported elsewhere.
    if (verdict === 'ping') this.session.ping().catch(() => {});
    else if (verdict === 'dead') this.fail(new Error(`${this.endpoint.name} does not answer pings`));
  }

  private fail(error: Error): void {
    this.closed({ error });
    this.socket.terminate();
  }

  private closed({ error, redirect }: SocketEnd): void {
    if (this.wasClosed) return;
    this.wasClosed = true;
    clearInterval(this.silenceTimer);
    clearTimeout(this.leaving?.timer);
    const reason = error ?? new Error(`${this.endpoint.name} closed the connection`);
    this.session.close(reason);
    this.events.closed({ error: reason, redirect });
  }
}
