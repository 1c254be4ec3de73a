/** Plain HTTP on the client port: the host guard first, then probes, then the JSON gateway. `/` lists those paths. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { admitRequest } from '../http/admit-request.js';
import { IDENTITY_HEADER, IDENTITY_PATH, wasForwarded } from '../http/forwarded.js';
import type { HostGuard } from '../http/host-guard.js';
import { answerText } from '../http/http-answer.js';
import { pathOf } from '../http/http-request.js';
import type { JsonGateway } from '../http/json-gateway.js';
import { answerProbe, type ProbeSource } from './probes.js';

/** For a person who has opened the address to see what is there. */
const PATHS = `This port serves gRPC, WebSocket and these paths:
  POST /v3/...   JSON, such as /v3/kv/range with the body {"key":"Zm9v"}; keys and values are in base64
  GET  /health, /livez, /readyz, /version, /metrics`;

export class ClientHttp {
  readonly #guard: HostGuard;
  readonly #probes: ProbeSource;
  readonly #gateway: JsonGateway;
  readonly #identity: (() => string) | undefined;

  constructor(guard: HostGuard, probes: ProbeSource, gateway: JsonGateway, identity?: () => string) {
    this.#guard = guard;
    this.#probes = probes;
    this.#gateway = gateway;
    this.#identity = identity;
  }

  /** Ends the open streams, with the reason. */
  close(): void {
    this.#gateway.close();
  }

  handle(request: IncomingMessage, response: ServerResponse): void {
    // This precedes the host guard, which does not apply to the gRPC calls that may follow.
    if (request.url === IDENTITY_PATH && this.#identity !== undefined && wasForwarded(request.headers)) {
      response.setHeader(IDENTITY_HEADER, this.#identity());
    }
    if (!admitRequest(this.#guard, request, response)) return;
    if (answerProbe(this.#probes, request, response)) {
      request.resume();
      return;
    }
    const path = pathOf(request);
    if (this.#gateway.handle(path, request, response)) return;
    request.resume();
    if (path === '/' && (request.method === 'GET' || request.method === 'HEAD')) {
      answerText(response, 200, `${this.#probes.version.server}\n\n${PATHS}`);
      return;
    }
    // The same texts as in etcd, whose gateway and port differ.
    answerText(response, 404, /^\/v3(?:beta)?\//.test(path) ? 'Not Found' : '404 page not found');
  }
}
