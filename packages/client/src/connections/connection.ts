// One connection to one endpoint, by either transport. It chooses the transport, and detects a server that has fallen
// silent. A connection is dialled once; a reconnect makes a new object.

import {
  type CallMetadata,
  type MethodDescriptor,
  type ResponseHeader,
  type ResponseSink,
  RpcError,
  StatusCode,
  type StatusResponse,
} from '@understudy/protocol';
import type { ClientError } from '../contracts/client-error.js';
import type { ResolvedClientOptions } from '../contracts/client-options.js';
import { otherCluster } from '../contracts/cluster-change.js';
import type { TlsOptions } from '../contracts/tls-options.js';
import { inBackground } from '../runtime/timers.js';
import type { Endpoint } from './endpoint.js';
import { hedged } from './hedge.js';
import type { Platform } from './platform.js';
import { CHECK_INTERVAL_MS, Silence } from './silence.js';
import type { SocketEnd } from './socket.js';
import {
  type EtcdMember,
  type Server,
  type Session,
  type Transport,
  type TransportEvents,
  type TransportOptions,
  within,
} from './transport.js';
import { WebSocketTransport } from './websocket-transport.js';

export interface ConnectionDeps {
  readonly endpoint: Endpoint;
  readonly tls: TlsOptions | undefined;
  readonly platform: Platform;
  readonly events: ConnectionEvents;
}

export interface ConnectionEvents {
  /** The server has said which member and cluster it is. */
  opened(): void;
  /** A call was refused because a limit was reached, and might be accepted now. */
  room(): void;
  /** The server accepts no new calls on this connection. */
  goaway(reason: string): void;
  /** Called once, whether the connection was ever open or not, after all its calls have failed. */
  closed(reason: CloseReason): void;
}

export interface CloseReason {
  readonly error: Error;
  /** The leader's URL from a standby's redirect; undefined if the endpoint is no standby. */
  readonly redirect: string | undefined;
}

export type ConnectionOptions = TransportOptions &
  Pick<ResolvedClientOptions, 'keepAliveMs' | 'timeoutMs' | 'transport'>;

/** A login is slow anyway, so it is repeated later than other requests. */
const REPEAT_MS = 500;

let attempts = 0;

export class Connection {
  readonly endpoint: Endpoint;
  /** Several members have answered on it, as behind a proxy that chooses one for each call. */
  spreadsCalls = false;
  private readonly attempt = ++attempts;
  private readonly deps: ConnectionDeps;
  private readonly options: ConnectionOptions;
  private readonly silenceTimer: NodeJS.Timeout;
  private readonly silence: Silence;
  private transport: Transport;
  private server: Server | undefined = undefined;
  // a call was refused, so `events.room` must be called when there is room again
  private refused = false;
  // of the user's requests that have no answer yet
  private pendingBytes = 0;
  private wasClosed = false;
  // the connection closes as soon as its calls are answered
  private leaving: { readonly reason: string; readonly timer: NodeJS.Timeout } | undefined = undefined;

  constructor(deps: ConnectionDeps, options: ConnectionOptions) {
    this.endpoint = deps.endpoint;
    this.deps = deps;
    this.options = options;
    this.transport = this.dial(options.transport === 'grpc');
    this.silence = new Silence(options.keepAliveMs, options.timeoutMs);
    this.silenceTimer = inBackground(
      setInterval(() => this.checkSilence(), Math.min(CHECK_INTERVAL_MS, options.keepAliveMs)),
    );
  }

  get session(): Session {
    return this.transport.session;
  }

  /** Only then can a proxy pass each call to another server. */
  get isGrpc(): boolean {
    return !(this.transport instanceof WebSocketTransport);
  }

  /** Calls can be issued. */
  get isOpen(): boolean {
    return !this.wasClosed && this.transport.isOpen;
  }

  /** The server accepts one more call, and the socket more bytes. If not, `events.room` is called later. */
  get hasRoom(): boolean {
    const { hasRoom } = this.transport;
    if (!hasRoom) this.refused = true;
    return hasRoom;
  }

  /** The server's member id; 0 until the connection has opened. */
  get memberId(): number {
    return this.server?.memberId ?? 0;
  }

  /** The server's cluster id; 0 until the connection has opened. */
  get clusterId(): number {
    return this.server?.clusterId ?? 0;
  }

  /** Undefined unless the server is an etcd. */
  get etcd(): EtcdMember | undefined {
    return this.server?.etcd;
  }

  /** See `Session.call`. However the call ends, `callEnded` must follow. */
  call(
    method: MethodDescriptor<Uint8Array, object, 'unary'>,
    payload: Uint8Array,
    sink: ResponseSink,
    metadata: CallMetadata,
  ): number {
    this.pendingBytes += payload.length;
    const id = this.session.call(method, payload, sink, metadata);
    if (id !== 0) this.transport.accepted?.(payload.length);
    return id;
  }

  callEnded(payload: Uint8Array): void {
    this.pendingBytes -= payload.length;
  }

  /** A call of the client itself, which bypasses all queues. It must be harmless to send it several times. */
  ask<I extends object, O extends object>(
    method: MethodDescriptor<I, O, 'unary'>,
    request: I,
    timeoutMs: number,
  ): Promise<O> {
    if (!this.isGrpc) return this.session.unary(method, request, within(timeoutMs));
    const mayRepeat = async (): Promise<boolean> => {
      if (!this.spreadsCalls) await this.status().catch(() => {});
      return this.spreadsCalls;
    };
    const options = { signal: AbortSignal.timeout(timeoutMs), stepMs: REPEAT_MS, mayRepeat };
    return hedged((signal) => this.session.unary(method, request, { timeoutMs, signal }), options);
  }

  /** The member's role, term, revision and leader. @throws RpcError, or the error of `verify` */
  async status(): Promise<StatusResponse> {
    const status = await this.transport.status(this.options.dialTimeoutMs);
    const change = status.header && this.verify(status.header);
    if (change !== undefined) throw change;
    return status;
  }

  /**
   * Reads who has answered. If that is another cluster than at first, this returns the error and closes the connection, so
   * that the next one is checked. etcd's proxy leaves the ids out of its own answers.
   */
  verify({ clusterId, memberId }: ResponseHeader): ClientError | undefined {
    if (!this.isGrpc || clusterId === 0) return undefined;
    if (memberId !== this.memberId) this.spreadsCalls = true;
    if (clusterId === this.clusterId || this.clusterId === 0) return undefined;
    const error = otherCluster(this.endpoint.name, this.clusterId, clusterId);
    this.closed({ error });
    return error;
  }

  /** Closes at once; calls in flight fail. */
  close(reason = 'the client closed the connection'): void {
    this.closed({ error: new RpcError(StatusCode.CANCELLED, reason, { outcome: 'unknown' }) });
  }

  /** Closes when the unary calls in flight are answered, at the latest after `withinMs`; streams do not delay it. */
  closeAfterCalls(reason: string, withinMs: number): void {
    this.leaving = { reason, timer: inBackground(setTimeout(() => this.close(reason), withinMs)) };
    this.progressed();
  }

  private dial(isGrpc: boolean, webSocketError?: Error): Transport {
    const { endpoint, tls, platform } = this.deps;
    const isCurrent = (): boolean => transport === this.transport && !this.wasClosed;
    const events: TransportEvents = {
      opened: (server) => {
        this.server = server;
        if (isCurrent()) this.deps.events.opened();
      },
      progressed: () => this.progressed(),
      goaway: (reason) => this.deps.events.goaway(reason),
      closed: (end) => {
        if (!isCurrent()) return;
        if (!end.maySpeakGrpc || this.options.transport !== 'auto') return this.closed(end);
        this.transport = this.dial(true, end.error);
        transport.close(new Error('the endpoint takes no WebSocket'));
      },
    };
    const deps = { endpoint, tls, events, attempt: this.attempt };
    const transport: Transport =
      isGrpc && platform.openGrpc !== undefined
        ? platform.openGrpc({ ...deps, webSocketError }, this.options)
        : new WebSocketTransport(platform.openSocket, deps, this.options);
    return transport;
  }

  private progressed(): void {
    if (this.leaving !== undefined && this.session.pendingCalls === 0) this.close(this.leaving.reason);
    if (!this.refused) return;
    this.refused = false;
    this.deps.events.room();
  }

  private checkSilence(): void {
    if (!this.isOpen) return;
    const verdict = this.silence.check({ ...this.transport.signs, pendingBytes: this.pendingBytes });
    if (verdict === 'ping') this.transport.ping();
    else if (verdict === 'dead') this.closed({ error: new Error(`${this.endpoint.name} does not answer pings`) });
  }

  private closed({ error, redirect }: SocketEnd): void {
    if (this.wasClosed) return;
    this.wasClosed = true;
    clearInterval(this.silenceTimer);
    clearTimeout(this.leaving?.timer);
    const reason = error ?? new Error(`${this.endpoint.name} closed the connection`);
    this.transport.close(reason);
    this.deps.events.closed({ error: reason, redirect });
  }
}
