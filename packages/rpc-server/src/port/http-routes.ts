/** Paths of the client port that a program answers itself, whatever is behind the port. */
import { type IncomingMessage, type ServerResponse, validateHeaderName, validateHeaderValue } from 'node:http';
import { type RpcError, StatusCode } from '@understudy/protocol';
import type { Logger } from '../calls/logger.js';
import { admitRequest } from '../http/admit-request.js';
import type { HostGuard } from '../http/host-guard.js';
import { answerText } from '../http/http-answer.js';
import { pathOf, readBytes } from '../http/http-request.js';
import { accountOf, countUnsent } from '../http/response-memory.js';
import { PortError } from '../tls/port-error.js';

export interface HttpRequest {
  readonly method: string;
  /** The whole path, as it was sent: it is not decoded, and may contain `..`. */
  readonly path: string;
  readonly query: URLSearchParams;
  /** By names in lower case. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly body: Uint8Array;
}

export interface HttpAnswer {
  /** 200 to 599. Default 200. */
  readonly status?: number;
  /** The default `content-type` is plain text for a string, and `application/octet-stream` for bytes. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
}

/** If it throws or rejects, the error is logged and the client gets 500. */
export type HttpRoute = (request: HttpRequest) => HttpAnswer | Promise<HttpAnswer>;

const ROUTE_PATH = /^\/$|^(?:\/[\w.~-]+)+$/;
const OWN_PATH = /^\/(?:v3|v3beta|understudy|health|livez|readyz|version|metrics)(?:\/|$)/;
const STATUS_OF_UNREAD: Partial<Record<StatusCode, number>> = {
  [StatusCode.CANCELLED]: 408,
  [StatusCode.UNAVAILABLE]: 503,
};

export class HttpRoutes {
  readonly guard: HostGuard;
  readonly logger: Logger;
  /** The longest path first. */
  readonly #routes: readonly (readonly [path: string, route: HttpRoute])[];
  readonly #maxBodyBytes: number;

  /** A route gets its path and all paths beneath it; `/` gets only itself. Throws PortError if one cannot be served. */
  constructor(
    deps: { readonly guard: HostGuard; readonly logger: Logger },
    routes: Readonly<Record<string, HttpRoute>>,
    maxBodyBytes: number,
  ) {
    this.guard = deps.guard;
    this.logger = deps.logger;
    this.#routes = Object.entries(routes).sort(([a], [b]) => b.length - a.length);
    this.#maxBodyBytes = maxBodyBytes;
    for (const [path, route] of this.#routes) {
      const refused = (why: string): PortError => {
        const detail = `${JSON.stringify(path)} ${why}`;
        return new PortError(`routes: ${detail}`, { option: 'routes', detail });
      };
      if (!ROUTE_PATH.test(path)) throw refused('is not a path such as "/console", without a slash at its end');
      if (OWN_PATH.test(path)) throw refused('is a path that the server answers itself');
      if (typeof route !== 'function') throw refused('needs a function');
    }
  }

  /** `url` is the target of a request: a path, with or without a query. */
  has(url: string): boolean {
    return this.#routeFor(pathOf({ url })) !== undefined;
  }

  /** Returns false if no route has the path. */
  handle(request: IncomingMessage, response: ServerResponse): boolean {
    const route = this.#routeFor(pathOf(request));
    if (route === undefined) return false;
    // A page's own GET has no origin, also after DNS rebinding, and a route may answer it with anything.
    if (!admitRequest(this.guard, request, response, true)) return true;
    const memory = accountOf(request, response);
    readBytes(request, this.#maxBodyBytes, memory)
      .then(
        (body) => this.#answer(route, request, body, response),
        ({ code, message }: RpcError) => answerText(response, STATUS_OF_UNREAD[code] ?? 413, message),
      )
      .finally(() => {
        countUnsent(response, memory);
        memory.release();
      });
    return true;
  }

  #routeFor(path: string): HttpRoute | undefined {
    return this.#routes.find(([own]) => path === own || (own !== '/' && path.startsWith(`${own}/`)))?.[1];
  }

  async #answer(route: HttpRoute, request: IncomingMessage, body: Uint8Array, response: ServerResponse): Promise<void> {
    const { method = 'GET', url = '', headers } = request;
    const path = pathOf(request);
    try {
      send(await route({ method, path, query: new URLSearchParams(url.slice(path.length)), headers, body }), response);
    } catch (error) {
      this.logger.error({ err: error, path }, 'a route has failed');
      answerText(response, 500, 'the route has failed; the log of the server has the cause');
    }
  }
}

/** Throws before anything is sent, if the answer is not valid. */
function send({ status = 200, headers = {}, body = '' }: HttpAnswer, response: ServerResponse): void {
  if (!Number.isInteger(status) || status < 200 || status > 599) throw new RangeError(`${status} is not a status`);
  if (typeof body !== 'string' && !(body instanceof Uint8Array)) throw new TypeError('the body is not text or bytes');
  const fields: Record<string, string> = {
    'content-type': typeof body === 'string' ? 'text/plain; charset=utf-8' : 'application/octet-stream',
    'x-content-type-options': 'nosniff',
  };
  for (const [name, value] of Object.entries(headers)) {
    validateHeaderName(name);
    validateHeaderValue(name, value);
    fields[name.toLowerCase()] = value;
  }
  const hasBody = status !== 204 && status !== 304;
  if (hasBody) fields['content-length'] = String(Buffer.byteLength(body));
  if (!response.destroyed) response.writeHead(status, fields).end(hasBody ? body : undefined);
}
