// gRPC on `node:http2`: the life of one connection, from the dial to its end.

import { type ClientHttp2Session, connect } from 'node:http2';
import { connect as connectTcp, isIP, type LookupFunction, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { HealthService, type RpcError, type StatusResponse } from '@understudy/protocol';
import { hedged } from '../connections/hedge.js';
import type { GrpcDeps } from '../connections/platform.js';
import type { Signs } from '../connections/silence.js';
import { shareOfCalls, type Transport, type TransportOptions, within } from '../connections/transport.js';
import { TRUST } from '../contracts/tls-options.js';
import { mayBeFromProxy } from './grpc-errors.js';
import { GrpcSession } from './grpc-session.js';
import { identifyServer, memberStatus } from './identify-server.js';

const MIB = 1024 * 1024;
/** HTTP/2 has one initial window for all streams. This one lets a large list arrive within a few round trips. */
const MIN_STREAM_WINDOW_BYTES = 16 * MIB;
const CONNECTION_WINDOW_BYTES = 1024 * MIB;
/** Node's own limit would refuse answers. The client limits its memory itself. */
const MAX_SESSION_MEGABYTES = 1_000_000;
const MAX_CALLS = 1024;
/** A connection has only 2^30 stream ids, so it is replaced before they run out. */
const MAX_CALLS_EVER = 1_000_000_000;

export class GrpcTransport implements Transport {
  readonly session: GrpcSession;
  private readonly deps: GrpcDeps;
  private readonly maxBufferedBytes: number;
  private readonly socket: Socket;
  private readonly http2: ClientHttp2Session;
  private readonly dialTimer: NodeJS.Timeout;
  private maxCalls = MAX_CALLS;
  private hasOpened = false;
  // the copies of the ping in flight
  private pings = 0;

  constructor(lookup: LookupFunction, deps: GrpcDeps, options: TransportOptions) {
    const { endpoint, events } = deps;
    const url = new URL(endpoint.socketPath === undefined ? endpoint.url : 'ws://localhost');
    this.deps = deps;
    this.maxBufferedBytes = options.maxBufferedBytes;
    this.socket = dial(url, lookup, deps).on('error', (error) => this.fail(error));
    this.http2 = connect(`${endpoint.secure ? 'https' : 'http'}://${url.host}`, {
      createConnection: () => this.socket,
      maxSessionMemory: MAX_SESSION_MEGABYTES,
      settings: { enablePush: false, initialWindowSize: Math.max(options.streamWindowBytes, MIN_STREAM_WINDOW_BYTES) },
    });
    this.socket.prependListener('close', () => this.fail(undefined));
    this.http2.on('error', (error) => this.fail(error)).on('close', () => this.fail(undefined));
    this.http2.on('connect', () => void this.open());
    this.http2.on('goaway', () => this.hasOpened && events.goaway('the server or a proxy is closing the connection'));
    this.http2.on('remoteSettings', ({ maxConcurrentStreams = MAX_CALLS }) => {
      this.maxCalls = Math.min(MAX_CALLS, shareOfCalls(maxConcurrentStreams));
    });
    this.session = new GrpcSession(
      { http2: this.http2, basePath: url.pathname.replace(/\/$/, ''), onEnded: (error) => this.callEnded(error) },
      options.maxFrameBytes,
    );
    this.dialTimer = setTimeout(() => this.fail(new Error('no answer in time')), options.dialTimeoutMs);
  }

  get isOpen(): boolean {
    return this.hasOpened && !this.http2.destroyed;
  }

  get hasRoom(): boolean {
    return this.session.outstanding < this.maxCalls && this.session.pendingBytes <= this.maxBufferedBytes;
  }

  get signs(): Signs {
    const { bytesRead, pendingCalls, acceptsCalls } = this.session;
    // A connection that is closing cannot be pinged, so its last calls get the longer time of an idle one.
    return { bytesRead, pendingCalls, waiting: acceptsCalls && pendingCalls > this.pings };
  }

  status(timeoutMs: number): Promise<StatusResponse> {
    return memberStatus(this.session, within(timeoutMs));
  }

  /** This is a call, since etcd disconnects a client that sends HTTP/2 pings often, and a proxy answers those itself. */
  async ping(): Promise<void> {
    if (this.pings > 0 || !this.session.acceptsCalls) return;
    const check = (signal: AbortSignal) => {
      this.pings += 1;
      return this.session.unary(HealthService.methods.check, { service: '' }, { signal });
    };
    await hedged(check).catch((error: RpcError) => {
      if (mayBeFromProxy(error)) this.retire(error.text);
    });
    this.pings = 0;
  }

  close(cause: Error): void {
    clearTimeout(this.dialTimer);
    this.session.close(cause);
    // This may be called while Node parses the session's frames.
    setImmediate(() => {
      this.http2.destroy();
      this.socket.destroy();
    });
  }

  private async open(): Promise<void> {
    try {
      this.http2.setLocalWindowSize(CONNECTION_WINDOW_BYTES);
      const server = await identifyServer(this.session);
      if (!this.session.acceptsCalls) throw new Error('the server is stopping');
      clearTimeout(this.dialTimer);
      // etcd resets a stream at its timeout. nginx takes that for a failure, and avoids the member for ten seconds.
      this.session.sendsTimeouts = server.etcd === undefined;
      this.hasOpened = true;
      this.deps.events.opened(server);
    } catch (error) {
      this.fail(error as Error);
    }
  }

  private callEnded(error: RpcError | undefined): void {
    if (this.session.lastId > MAX_CALLS_EVER) this.retire('the connection has used up its stream ids');
    // A proxy keeps its connections open when its server is gone.
    else if (this.hasOpened && error !== undefined && mayBeFromProxy(error)) void this.ping();
    this.deps.events.progressed();
  }

  private retire(reason: string): void {
    if (!this.session.acceptsCalls) return;
    this.http2.close();
    this.deps.events.goaway(reason);
  }

  private fail(error: Error | undefined): void {
    this.deps.events.closed({ error: this.hasOpened ? error : this.whyNotOpened(error) });
  }

  private whyNotOpened(cause: Error | undefined): Error {
    const { endpoint, webSocketError } = this.deps;
    // An error for several addresses has only a code.
    const { message = 'the connection was closed', code } = (cause ?? {}) as Record<string, string>;
    const text = message.trim() || code;
    if (this.session.bytesRead > 0) return new Error(`${endpoint.name}: ${text}`, { cause });
    if (webSocketError === undefined) return new Error(`${endpoint.name} took no gRPC connection: ${text}`, { cause });
    return new Error(`${webSocketError.message}; gRPC failed too: ${text}`, { cause });
  }
}

function dial(url: URL, lookup: LookupFunction, { endpoint: { socketPath, secure }, tls }: GrpcDeps): Socket {
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const address =
    socketPath === undefined ? { host, port: Number(url.port || (secure ? 443 : 80)) } : { path: socketPath };
  if (!secure) return connectTcp({ lookup, ...address });
  return connectTls({
    ...TRUST,
    lookup,
    servername: isIP(host) === 0 ? host : '',
    ...tls,
    ...address,
    ALPNProtocols: ['h2'],
  });
}
