// Understudy's own protocol on a WebSocket. Everything that is issued in one turn of the event loop is sent as one frame.
import { ClientSession, MaintenanceService, type StatusResponse, SUBPROTOCOL } from '@understudy/protocol';
import { afterTurn } from '../runtime/timers.js';
import type { Platform } from './platform.js';
import type { Signs } from './silence.js';
import type { Socket } from './socket.js';
import { shareOfCalls, type Transport, type TransportDeps, type TransportOptions, within } from './transport.js';

// How many calls a session may have until the server has announced its limit.
const CALLS_BEFORE_HELLO = 128;

export class WebSocketTransport implements Transport {
  readonly session: ClientSession;
  private readonly socket: Socket;
  private readonly deps: TransportDeps;
  private readonly maxBufferedBytes: number;
  // counted in whole messages
  private bytesReceived = 0;
  // of the requests that the session holds until the end of the turn
  private unflushedBytes = 0;
  private heldFlush: (() => void) | undefined = undefined;

  constructor(openSocket: Platform['openSocket'], deps: TransportDeps, options: TransportOptions) {
    const { endpoint, tls, events, attempt } = deps;
    this.deps = deps;
    this.maxBufferedBytes = options.maxBufferedBytes;
    this.socket = openSocket(
      {
        endpoint,
        protocol: SUBPROTOCOL,
        tls,
        attempt,
        events: { opened: () => this.heldFlush?.(), message: (frame) => this.received(frame), closed: events.closed },
      },
      options,
    );
    this.session = new ClientSession(
      {
        transport: {
          send: (frame) => {
            this.unflushedBytes = 0;
            this.socket.send(frame, this.sent);
          },
          schedule: (flush) => this.schedule(flush),
          fail: (error) => events.closed({ error }),
          bufferedBytes: () => this.socket.bufferedBytes,
        },
        events: { goaway: () => events.goaway('the server is stopping') },
      },
      {
        maxFrameBytes: options.maxFrameBytes,
        highWaterBytes: options.maxBufferedBytes,
        streamWindowBytes: options.streamWindowBytes,
      },
    );
  }

  get isOpen(): boolean {
    return this.socket.isOpen;
  }

  get hasRoom(): boolean {
    const limit = this.session.serverHello?.maxCalls ?? CALLS_BEFORE_HELLO;
    const unsentBytes = this.socket.bufferedBytes + this.unflushedBytes;
    return this.session.pendingCalls < shareOfCalls(limit) && unsentBytes <= this.maxBufferedBytes;
  }

  get signs(): Signs {
    const { bytesRead } = this.socket;
    return {
      bytesRead: bytesRead ?? this.bytesReceived,
      pendingCalls: this.session.pendingCalls,
      // A socket that only counts whole messages looks silent while a long one arrives.
      waiting: this.session.serverHello === undefined || (bytesRead !== undefined && this.session.pendingCalls > 0),
    };
  }

  accepted(bytes: number): void {
    this.unflushedBytes += bytes;
  }

  status(timeoutMs: number): Promise<StatusResponse> {
    return this.session.unary(MaintenanceService.methods.status, {}, within(timeoutMs));
  }

  ping(): void {
    // If the connection ends, the ping fails; that is reported elsewhere.
    this.session.ping().catch(() => {});
  }

  close(cause: Error): void {
    this.session.close(cause);
    this.socket.terminate();
  }

  private readonly sent = (): void => {
    this.session.drained();
    this.deps.events.progressed();
  };

  // The session's hello is queued before the socket is open.
  private schedule(flush: () => void): void {
    if (this.socket.isOpen) afterTurn(flush);
    else this.heldFlush = flush;
  }

  private received(frame: Uint8Array | undefined): void {
    const { endpoint, events } = this.deps;
    if (frame === undefined) {
      events.closed({ error: new Error(`${endpoint.name} sent a text message`) });
      return;
    }
    this.bytesReceived += frame.length;
    const wasGreeted = this.session.serverHello !== undefined;
    this.session.receive(frame);
    const { serverHello } = this.session;
    if (!wasGreeted && serverHello !== undefined) events.opened(serverHello);
    events.progressed();
  }
}
