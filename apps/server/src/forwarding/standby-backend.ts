/**
 * The client port of a standby. HTTP requests are redirected to the leader with 307, with path and query. That includes
 * /health: the standby's own health is on --listen-metrics-urls. gRPC and WebSocket are forwarded. --standby-mode can
 * change that to forward everything, or nothing. If no member is verified, the answer is 503 with Retry-After.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import {
  answerText,
  type ClientBackend,
  closeWith,
  type DialTls,
  type ForwardOptions,
  forwardRequest,
  forwardUpgrade,
  type HostGuard,
  Http2Forwarding,
  type HttpRoutes,
  rawHttpResponse,
  wasForwarded,
} from '@understudy/rpc-server';
import type { Config } from '../config/config.js';
import { keepLastResult } from './last-result.js';

export interface StandbyBackendDeps extends ForwardOptions {
  readonly guard: HostGuard;
  /** The TLS options for members with https URLs. */
  readonly tls: DialTls | undefined;
  /** Client URLs of members, in the order in which to try them. */
  readonly targets: () => readonly string[];
  /** The member to which a client may be redirected now; null if there is none. Never rejects. */
  readonly redirectTarget: () => Promise<string | null>;
  /** Whether this machine has become a voter that accepts connections. */
  readonly servesDirectly?: () => boolean;
  /** An internal error, not caused by a client. */
  readonly onDefect: (error: unknown) => void;
  /** The routes of the port, for requests over HTTP/2. */
  readonly routes?: HttpRoutes | undefined;
}

const RETRY_AFTER_SECONDS = 1;
const NO_MEMBER = 'this machine is a standby and knows no member of the cluster now';
const ALREADY_FORWARDED = 'this machine is a standby, and the request was forwarded once already';
const TOO_MANY = 'this machine is a standby and has reached its limit of forwarded connections';
/** Connections that are forwarded at once; more are refused. */
const MAX_FORWARDED = 4096;

export class StandbyBackend implements ClientBackend {
  readonly #deps: StandbyBackendDeps;
  readonly #mode: Config['standbyMode'];
  readonly #forwarded = new Set<{ close(): void }>();
  readonly #http2: Http2Forwarding;
  readonly #parse = keepLastResult((...urls: string[]): readonly URL[] => urls.map((url) => new URL(url)));

  constructor(deps: StandbyBackendDeps, mode: Config['standbyMode']) {
    this.#deps = deps;
    this.#mode = mode;
    this.#http2 = new Http2Forwarding({
      ...deps,
      targets: (isGrpc) => this.#http2Targets(isGrpc),
      refusal: () => {
        const [target] = deps.targets();
        const text = target === undefined ? NO_MEMBER : `this machine is a standby; the cluster is at ${target}`;
        return { text, redirect: target ?? null };
      },
    });
  }

  onRequest(request: IncomingMessage, response: ServerResponse): void {
    const { host, origin } = request.headers;
    const verdict = this.#deps.guard.check(host, origin);
    if (!verdict.ok) {
      request.resume();
      answerText(response, 403, verdict.text);
      return;
    }
    const allowed = this.#deps.guard.allowedOrigin(origin, host);
    if (allowed !== null) response.setHeader('access-control-allow-origin', allowed);
    const targets = this.#deps.targets();
    const [target] = targets;
    const isForwarded = wasForwarded(request.headers);
    if (target === undefined || isForwarded) {
      request.resume();
      answerUnavailable(response, isForwarded ? this.#whyNotAgain : NO_MEMBER);
    } else if (this.#mode === 'forward') {
      forwardRequest(request, response, this.#parse(...targets), this.#deps.tls, this.#deps);
    } else {
      request.resume();
      this.#redirect(request, response).catch(this.#deps.onDefect);
    }
  }

  onUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const verdict = this.#deps.guard.check(request.headers.host, request.headers.origin);
    const targets = this.#deps.targets();
    const [target] = targets;
    const isForwarded = wasForwarded(request.headers);
    if (!verdict.ok) {
      closeWith(socket, rawHttpResponse('403 Forbidden', verdict.text));
    } else if (target === undefined || isForwarded || this.#isFull) {
      const text = isForwarded ? this.#whyNotAgain : target === undefined ? NO_MEMBER : TOO_MANY;
      closeWith(socket, unavailable(text));
    } else if (this.#mode === 'redirect') {
      this.#redirectUpgrade(request, socket).catch(this.#deps.onDefect);
    } else {
      const pipe = forwardUpgrade(request, socket, head, this.#parse(...targets), this.#deps.tls, this.#deps);
      this.#forwarded.add(pipe);
      socket.once('close', () => this.#forwarded.delete(pipe));
    }
  }

  onHttp2(socket: Duplex): void {
    if (this.#isFull) closeWith(socket);
    else this.#http2.accept(socket);
  }

  /** Nothing to do: forwarded connections end when the client or the member closes them. */
  drain(): void {}

  close(): void {
    for (const pipe of this.#forwarded) pipe.close();
    this.#http2.close();
  }

  /** The standby that forwarded the request may still take this machine for a voter. */
  get #whyNotAgain(): string {
    return this.#deps.outage?.() ?? ALREADY_FORWARDED;
  }

  async #redirect(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const target = await this.#deps.redirectTarget();
    if (target === null) return answerUnavailable(response, this.#deps.outage?.() ?? NO_MEMBER);
    response.setHeader('location', locationOf(request, target));
    answerText(response, 307, `this machine is a standby; the cluster is at ${target}`);
  }

  async #redirectUpgrade(request: IncomingMessage, socket: Duplex): Promise<void> {
    socket.on('error', () => socket.destroy());
    const target = await this.#deps.redirectTarget();
    if (target === null) return closeWith(socket, unavailable(this.#deps.outage?.() ?? NO_MEMBER));
    const headers = { Location: locationOf(request, target) };
    closeWith(socket, rawHttpResponse('307 Temporary Redirect', 'this machine is a standby', headers));
  }

  get #isFull(): boolean {
    return this.#forwarded.size + this.#http2.connections >= MAX_FORWARDED;
  }

  #http2Targets(isGrpc: boolean): readonly URL[] {
    const forwards = this.#mode === 'forward' || (this.#mode === 'auto' && isGrpc);
    return forwards ? this.#parse(...this.#deps.targets()) : [];
  }
}

function answerUnavailable(response: ServerResponse, text: string): void {
  response.setHeader('retry-after', RETRY_AFTER_SECONDS);
  answerText(response, 503, text);
}

function unavailable(text: string): string {
  return rawHttpResponse('503 Service Unavailable', text, { 'Retry-After': String(RETRY_AFTER_SECONDS) });
}

/** The request line may have a whole URL, as for a proxy: then only the part after the host is kept. */
function locationOf(request: IncomingMessage, target: string): string {
  const url = request.url ?? '/';
  return `${target}${url.startsWith('/') ? url : url.replace(/^[a-z]+:\/\/[^/]*/i, '')}`;
}
