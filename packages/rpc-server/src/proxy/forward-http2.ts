/**
 * Forwards HTTP/2 from a standby to a member, which is gRPC in practice. gRPC has no redirects, so a call is forwarded
 * unchanged, with the user's own credentials and deadline, but only once. If calls are not to be forwarded, or no
 * member accepts a connection, they fail with UNAVAILABLE, and clients try another endpoint.
 *
 * The client's side uses `Http2Connection`, as on a member, since Node's server refuses the authorities that etcd
 * clients send. The member's side uses `Http2Client`.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { findMethodByPath } from '@understudy/protocol';
import { AbuseLog, addressOf } from '../calls/abuse-log.js';
import type { Logger } from '../calls/logger.js';
import type { CallerCertificate } from '../calls/service-table.js';
import { admitCall, refuseLargeHeaders } from '../grpc/admit-call.js';
import { type ConnectionOptions, http2Options } from '../grpc/connection-options.js';
import { isGrpcRequest } from '../grpc/grpc-request.js';
import { admitRequest } from '../http/admit-request.js';
import { wasForwarded } from '../http/forwarded.js';
import type { HostGuard } from '../http/host-guard.js';
import { serveHttpStream } from '../http2/http-stream.js';
import type { Http2Client } from '../http2/http2-client.js';
import { Http2Connection, type Http2Host, type Http2Options } from '../http2/http2-connection.js';
import { DISCONNECT_MS } from '../http2/http2-endpoint.js';
import type { Http2Stream } from '../http2/http2-stream.js';
import { MAX_READ_AHEAD_BYTES } from '../http2/read-ahead.js';
import type { HeaderMap } from '../http2/request-headers.js';
import { memoryOf } from '../memory/client-memory.js';
import type { ConnectionMemory } from '../memory/connection-memory.js';
import type { DialTls } from '../tls/tls-certificates.js';
import type { DialFailure } from './client-dial.js';
import { carriesCredentials } from './credentials.js';
import { dialFirst, MEMBER_LIMITS } from './dial-member.js';
import { ForwardedStream, type StreamOwner } from './forwarded-stream.js';
import { type ForwardOptions, markOf, whyNotForwarded } from './member-socket.js';
import { type RefusalDeps, refuseRequest } from './refusal.js';

export interface Http2ForwardingDeps extends ForwardOptions, RefusalDeps {
  readonly guard: HostGuard;
  /**
   * The members to try, in order; empty if the request must not be forwarded, or no member is known. A request needs
   * forwarding if a redirect cannot serve it: it is a gRPC call, or it carries credentials.
   */
  readonly targets: (needsForwarding: boolean) => readonly URL[];
  readonly tls: DialTls | undefined;
  /** Whether this process would serve a new connection itself. A client without a token is then asked to open one. */
  readonly servesDirectly?: (() => boolean) | undefined;
  readonly onDefect: (error: unknown) => void;
  /** Gets the reason why a client that broke the protocol was disconnected. */
  readonly logger?: Logger | undefined;
  /** Paths that this process answers itself. */
  readonly routes?:
    | { has(url: string): boolean; handle(request: IncomingMessage, response: ServerResponse): void }
    | undefined;
}

/** How long open calls may go on when the port closes. The others get their status before the connection is cut. */
const STOP_GRACE_MS = DISCONNECT_MS - 100;
/** How long new calls are accepted from a client that was asked to reconnect. */
const RECONNECT_GRACE_MS = 5000;

export class Http2Forwarding {
  readonly #deps: Http2ForwardingDeps;
  readonly #clients = new Set<ForwardedClient>();
  readonly #options: Http2Options;
  readonly #abuseLog: AbuseLog | undefined;

  /** `options` are those of `rpcBackend`. Without them, a client may have 10,000 streams, and there is no keepalive. */
  constructor(deps: Http2ForwardingDeps, options?: ConnectionOptions) {
    this.#deps = deps;
    this.#options = http2Options(options);
    this.#abuseLog = deps.logger && new AbuseLog(deps.logger);
  }

  get connections(): number {
    return this.#clients.size;
  }

  accept(socket: Duplex): void {
    const address = addressOf(socket);
    const client = new ForwardedClient(this.#deps, socket, this.#options, (reason) => {
      this.#clients.delete(client);
      if (reason !== null) this.#abuseLog?.log(address, reason);
    });
    this.#clients.add(client);
  }

  /** Asks every client to connect elsewhere; open calls may finish. */
  drain(): void {
    for (const client of this.#clients) client.drain();
  }

  close(): void {
    for (const client of this.#clients) client.close();
  }
}

/** A connection to a member, from the beginning of its dial. */
interface Upstream {
  /** The member that was tried first. */
  readonly preferred: URL | undefined;
  readonly dialled: Promise<Http2Client | DialFailure>;
  /** Undefined during the dial. */
  member?: Http2Client | DialFailure;
}

/** One connection of a client, with one connection to a member for all new calls. */
class ForwardedClient implements Http2Host, StreamOwner {
  isStopping = false;
  readonly memory: ConnectionMemory;
  readonly #deps: Http2ForwardingDeps;
  readonly #onGone: Http2Host['onClose'];
  readonly #connection: Http2Connection;
  readonly #caller: CallerCertificate | undefined;
  /** The connections to members: that of `#upstream`, and former ones with open calls. */
  #members: Http2Client[] = [];
  #upstream: Upstream | null = null;
  #reconnectGrace: NodeJS.Timeout | undefined;
  /** A token may be valid only at the member that gets the calls now, so such a client is not asked to reconnect. */
  #hasSentToken = false;
  #gone = false;

  constructor(deps: Http2ForwardingDeps, socket: Duplex, options: Http2Options, onGone: Http2Host['onClose']) {
    this.#deps = deps;
    this.#onGone = onGone;
    this.memory = memoryOf(socket);
    this.#caller = deps.relay?.callerOf(socket);
    this.#connection = new Http2Connection(socket, this, options);
    // These run after the connection has handled the same events.
    socket.on('data', () => this.throttle()).on('drain', () => setImmediate(() => this.throttle()));
  }

  get mark(): string {
    return markOf(this.#deps);
  }

  drain(): void {
    this.#connection.goAway();
  }

  close(): void {
    this.isStopping = true;
    this.#connection.disconnect();
    setTimeout(() => this.#leaveMembers(), STOP_GRACE_MS).unref();
  }

  /**
   * Members get the windows that the client has given to its streams. A client may not honour them: it stops reading its
   * socket, or takes them back. Then the members are not read either, so that the answers wait there.
   */
  throttle(): void {
    const { output, streamCount } = this.#connection;
    const allowedBytes = MAX_READ_AHEAD_BYTES + streamCount * MEMBER_LIMITS.streamWindowBytes;
    const isHeld = output.isStalled || output.pendingBytes > allowedBytes;
    for (const member of this.#members) member.isHeld = isHeld;
  }

  onStream(stream: Http2Stream, headers: HeaderMap): void {
    const { guard, servesDirectly } = this.#deps;
    this.#hasSentToken ||= (headers['token'] ?? headers['authorization']) !== undefined;
    if (!this.#hasSentToken && this.#reconnectGrace === undefined && servesDirectly?.()) this.#askToReconnect();
    const isGrpc = isGrpcRequest(headers);
    const needsForwarding = isGrpc || carriesCredentials(headers[':path'], headers);
    const targets = wasForwarded(headers) ? [] : this.#deps.targets(needsForwarding);
    if (isGrpc) {
      if (admitCall(guard, stream, headers)) this.#forward(stream, headers, targets);
    } else if (targets.length === 0 || this.#answersItself(headers)) {
      serveHttpStream(stream, headers, (request, response) => this.#answer(request, response));
    } else {
      this.#forward(stream, headers, targets);
    }
  }

  readonly onLargeHeaders = refuseLargeHeaders;

  onClose(reason: string | null): void {
    this.#gone = true;
    clearTimeout(this.#reconnectGrace);
    this.#leaveMembers();
    this.#onGone(reason);
  }

  onDefect(error: unknown): void {
    this.#deps.onDefect(error);
  }

  /** True for plain HTTP that has a route here, or that `admitRequest` answers. */
  #answersItself({ ':method': method, ':path': path = '', ':authority': authority, host, origin }: HeaderMap): boolean {
    const { routes, guard } = this.#deps;
    const isPreflight = method === 'OPTIONS' && origin !== undefined;
    return routes?.has(path) === true || isPreflight || !guard.check(authority ?? host, origin).ok;
  }

  #answer(request: IncomingMessage, response: ServerResponse): void {
    const { routes, guard, onDefect } = this.#deps;
    if (routes?.has(request.url ?? '')) routes.handle(request, response);
    else if (admitRequest(guard, request, response)) refuseRequest(this.#deps, request, response).catch(onDefect);
  }

  #forward(stream: Http2Stream, headers: HeaderMap, targets: readonly URL[]): void {
    const forwarded = new ForwardedStream(stream, headers, this);
    if (!forwarded.admit()) return;
    if (targets.length === 0) {
      forwarded.fail(this.#deps.refusal().text);
      return;
    }
    const known = this.#upstream;
    const { member, dialled } = known !== null && isCurrent(known, targets) ? known : this.#dial(targets);
    const begin = (to: Http2Client | DialFailure): void => {
      if (to === 'no-memory') {
        forwarded.refuse();
      } else if (typeof to === 'string') {
        forwarded.fail(whyNotForwarded(this.#deps));
      } else {
        const refusal = this.#caller?.refusalAt(to.target) ?? null;
        if (refusal === null || !needsCertificate(headers)) forwarded.begin(to);
        else forwarded.fail(refusal);
      }
    };
    if (member === undefined) void dialled.then(begin);
    else begin(member);
  }

  /** Open calls, such as watches, go on until they end. */
  #askToReconnect(): void {
    this.#connection.announceGoAway();
    this.#reconnectGrace = setTimeout(() => this.#connection.goAway(), RECONNECT_GRACE_MS);
  }

  /** Open calls, and those that wait for the former dial, stay with the former member until they end. */
  #dial(targets: readonly URL[]): Upstream {
    void this.#upstream?.dialled.then((former) => typeof former === 'string' || former.closeWhenIdle());
    const upstream: Upstream = {
      preferred: targets[0],
      dialled: dialFirst(this.memory, targets, this.#deps.tls, this.#deps, this.#caller),
    };
    void upstream.dialled.then((member) => {
      upstream.member = member;
      if (typeof member !== 'string') this.#members = [...this.#members.filter(({ destroyed }) => !destroyed), member];
      if (this.#gone) this.#leaveMembers();
    });
    this.#upstream = upstream;
    return upstream;
  }

  #leaveMembers(): void {
    for (const member of this.#members) member.destroy();
  }
}

/**
 * Whether new calls still go this way. They do not if another member is to be tried first now, usually a new leader, or
 * if the member is no target any more.
 */
function isCurrent({ preferred, member }: Upstream, targets: readonly URL[]): boolean {
  if (member === undefined) return isSame(preferred, targets[0]);
  if (typeof member === 'string' || !member.acceptsRequests) return false;
  if (isSame(member.target, targets[0])) return true;
  return isSame(preferred, targets[0]) && targets.some((target) => isSame(target, member.target));
}

/** Whether this is a gRPC call that needs a user, and has no token. */
function needsCertificate(headers: HeaderMap): boolean {
  if ((headers['token'] ?? headers['authorization'] ?? '') !== '' || !isGrpcRequest(headers)) return false;
  return (findMethodByPath(headers[':path'] ?? '')?.permission ?? 'none') !== 'none';
}

function isSame(a: URL | undefined, b: URL | undefined): boolean {
  return a === b || a?.origin === b?.origin;
}
