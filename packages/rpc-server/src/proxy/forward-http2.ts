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
import { StatusCode } from '@understudy/protocol';
import { trailersOf, trailersOnly } from '../grpc/grpc-answer.js';
import { isGrpcContentType } from '../grpc/grpc-request.js';
import { wasForwarded } from '../http/forwarded.js';
import type { HostGuard } from '../http/host-guard.js';
import { encodeFields } from '../http2/hpack-encoder.js';
import { serveHttpStream } from '../http2/http-stream.js';
import type { Http2Client } from '../http2/http2-client.js';
import { Http2Connection, type Http2Host, type Http2Options } from '../http2/http2-connection.js';
import type { Http2Stream } from '../http2/http2-stream.js';
import type { HeaderMap } from '../http2/request-headers.js';
import type { DialTls } from '../tls/tls-certificates.js';
import { dialFirst } from './dial-member.js';
import { ForwardedStream } from './forwarded-stream.js';
import { type ForwardOptions, markOf, whyNotForwarded } from './member-socket.js';

export interface Http2ForwardingDeps extends ForwardOptions {
  readonly guard: HostGuard;
  /** The members to try, in order; empty if the request must not be forwarded, or no member is known. */
  readonly targets: (isGrpc: boolean) => readonly URL[];
  readonly tls: DialTls | undefined;
  /** For a request that is not forwarded: the reason, and the URL of a member to redirect to. */
  readonly refusal: () => { readonly text: string; readonly redirect: string | null };
  /** Chooses the member for a redirect, in place of that of `refusal`; null if there is none. Must not reject. */
  readonly redirectTarget?: (() => Promise<string | null>) | undefined;
  /** Whether this process would serve a new connection itself. A client without a token is then asked to open one. */
  readonly servesDirectly?: (() => boolean) | undefined;
  readonly onDefect: (error: unknown) => void;
  /** Paths that this process answers itself. */
  readonly routes?:
    | { has(url: string): boolean; handle(request: IncomingMessage, response: ServerResponse): void }
    | undefined;
}

const OPTIONS: Http2Options = {
  maxConcurrentStreams: 1024,
  maxHeaderListBytes: 16 * 1024,
  // Also the limit of what waits for the connection to a member: 64 MiB for a client that uses every stream.
  streamWindowBytes: 64 * 1024,
  connectionWindowBytes: 4 * 1024 * 1024,
  handshakeTimeoutMs: 10_000,
};
const CLOSE_TIMEOUT_MS = 500;
/** How long new calls are accepted from a client that was asked to reconnect. */
const RECONNECT_GRACE_MS = 5000;

export class Http2Forwarding {
  readonly #deps: Http2ForwardingDeps;
  readonly #clients = new Set<ForwardedClient>();

  constructor(deps: Http2ForwardingDeps) {
    this.#deps = deps;
  }

  get connections(): number {
    return this.#clients.size;
  }

  accept(socket: Duplex): void {
    const client = new ForwardedClient(this.#deps, socket, () => this.#clients.delete(client));
    this.#clients.add(client);
  }

  close(): void {
    for (const client of this.#clients) client.close();
  }
}

/** A connection to a member, from the beginning of its dial. */
interface Upstream {
  /** The member that was tried first. */
  readonly preferred: URL;
  readonly dialled: Promise<Http2Client | null>;
  /** Undefined during the dial; null if no member answered. */
  member?: Http2Client | null;
}

/** One connection of a client, with one connection to a member for all new calls. */
class ForwardedClient implements Http2Host {
  readonly #deps: Http2ForwardingDeps;
  readonly #socket: Duplex;
  readonly #onGone: () => void;
  readonly #connection: Http2Connection;
  #upstream: Upstream | null = null;
  #reconnectGrace: NodeJS.Timeout | undefined;
  /** A token may be valid only at the member that gets the calls now, so such a client is not asked to reconnect. */
  #hasSentToken = false;
  #gone = false;

  constructor(deps: Http2ForwardingDeps, socket: Duplex, onGone: () => void) {
    this.#deps = deps;
    this.#socket = socket;
    this.#onGone = onGone;
    this.#connection = new Http2Connection(socket, this, OPTIONS);
  }

  close(): void {
    this.#connection.goAway();
    setTimeout(() => this.#socket.destroy(), CLOSE_TIMEOUT_MS).unref();
  }

  onStream(stream: Http2Stream, headers: HeaderMap): void {
    const { routes, servesDirectly } = this.#deps;
    this.#hasSentToken ||= (headers['token'] ?? headers['authorization']) !== undefined;
    if (!this.#hasSentToken && this.#reconnectGrace === undefined && servesDirectly?.()) this.#askToReconnect();
    if (!isGrpcContentType(headers['content-type']) && routes?.has(headers[':path'] ?? '')) {
      serveHttpStream(stream, headers, (request, response) => routes.handle(request, response));
      return;
    }
    const targets = this.#targetsFor(headers);
    const [first] = targets;
    if (first === undefined) {
      this.#refuse(stream, headers).catch(this.#deps.onDefect);
      return;
    }
    const forwarded = new ForwardedStream(stream, headers, markOf(this.#deps), (text) => {
      // Clients report a status within a message as an internal error, but retry after a lost connection.
      if (forwarded.answer.isWithinMessage && isGrpcContentType(headers['content-type'])) this.close();
      else unavailable(stream, headers, text);
    });
    const known = this.#upstream;
    const { member, dialled } = known !== null && this.#isCurrent(known, first) ? known : this.#dial(first, targets);
    const begin = (to: Http2Client | null): void => {
      if (to === null) forwarded.fail(whyNotForwarded(this.#deps));
      else forwarded.begin(to);
    };
    if (member === undefined) void dialled.then(begin);
    else begin(member);
  }

  onPing(): void {}

  onClose(): void {
    this.#gone = true;
    clearTimeout(this.#reconnectGrace);
    this.#upstream?.member?.destroy();
    this.#onGone();
  }

  onDefect(error: unknown): void {
    this.#deps.onDefect(error);
  }

  /** Open calls, such as watches, go on until they end. */
  #askToReconnect(): void {
    this.#connection.announceGoAway();
    this.#reconnectGrace = setTimeout(() => this.#connection.goAway(), RECONNECT_GRACE_MS);
  }

  /** Whether new calls still go this way. They do not if another member is to be tried first now, usually a new leader. */
  #isCurrent({ preferred, member }: Upstream, first: URL): boolean {
    if (member === null || member?.acceptsRequests === false) return false;
    return first === preferred || first.origin === preferred.origin || first.origin === member?.target.origin;
  }

  /** Open calls, and those that wait for the former dial, stay with the former member until they end. */
  #dial(preferred: URL, targets: readonly URL[]): Upstream {
    void this.#upstream?.dialled.then((former) => former?.closeWhenIdle());
    const upstream: Upstream = { preferred, dialled: dialFirst(targets, this.#deps.tls, this.#deps) };
    void upstream.dialled.then((member) => {
      upstream.member = member;
      if (this.#gone) member?.destroy();
    });
    this.#upstream = upstream;
    return upstream;
  }

  #targetsFor(headers: HeaderMap): readonly URL[] {
    const { origin, host } = headers;
    if (wasForwarded(headers)) return [];
    if (origin !== undefined && !this.#deps.guard.check(headers[':authority'] ?? host, origin).ok) return [];
    return this.#deps.targets(isGrpcContentType(headers['content-type']));
  }

  async #refuse(stream: Http2Stream, headers: HeaderMap): Promise<void> {
    const { text, redirect: offered } = this.#deps.refusal();
    let redirect = isGrpcContentType(headers['content-type']) ? null : offered;
    if (redirect !== null && this.#deps.redirectTarget !== undefined) {
      redirect = wasForwarded(headers) ? null : await this.#deps.redirectTarget();
    }
    if (redirect === null) unavailable(stream, headers, text);
    else if (!stream.closed)
      stream.sendHeaders(
        encodeFields({ ':status': '307', location: `${redirect}${headers[':path']}`, ...NO_BODY }),
        true,
      );
  }
}

const NO_BODY = { 'content-length': '0' };

/** An error in the form of gRPC or of plain HTTP. After a part of the answer, only gRPC has a form for it. */
function unavailable(stream: Http2Stream, headers: HeaderMap, text: string): void {
  if (stream.closed) return;
  const isGrpc = isGrpcContentType(headers['content-type']);
  const status = { code: StatusCode.UNAVAILABLE, text: `etcdserver: ${text}` };
  if (stream.headersSent) {
    if (isGrpc) stream.end(trailersOf(status));
    else stream.reset();
  } else {
    const answer = isGrpc ? trailersOnly(status) : encodeFields({ ':status': '503', 'retry-after': '1', ...NO_BODY });
    stream.sendHeaders(answer, true);
  }
}
