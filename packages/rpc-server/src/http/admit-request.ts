/** What precedes every plain HTTP request of the client port: the host guard, and the headers of CORS. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { closeWith, rawHttpResponse } from './closing-response.js';
import type { HostGuard } from './host-guard.js';
import { answerText } from './http-answer.js';

/** Returns false if it has answered the request: with a refusal, or as a browser's preflight. */
export function admitRequest(
  guard: HostGuard,
  request: IncomingMessage,
  response: ServerResponse,
  strict = false,
): boolean {
  const { host, origin } = request.headers;
  const verdict = guard.check(host, origin, strict);
  if (!verdict.ok) {
    request.resume();
    answerText(response, 403, verdict.text);
    return false;
  }
  const allowed = guard.allowedOrigin(origin, host);
  if (allowed === null) return true;
  for (const [name, value] of Object.entries(corsHeaders(allowed))) response.setHeader(name, value);
  if (request.method !== 'OPTIONS') return true;
  request.resume();
  response.writeHead(204, {
    'access-control-allow-methods': 'POST, GET, OPTIONS',
    'access-control-allow-headers': 'content-type, authorization, traceparent, tracestate',
    'access-control-max-age': '600',
  });
  response.end();
  return false;
}

/** Returns false if it has refused the handshake of the WebSocket. */
export function admitUpgrade(guard: HostGuard, { headers }: IncomingMessage, socket: Duplex): boolean {
  const verdict = guard.check(headers.host, headers.origin);
  if (!verdict.ok) closeWith(socket, rawHttpResponse('403 Forbidden', verdict.text));
  return verdict.ok;
}

/** The headers that let a web page of an admitted origin read the answer. */
export function corsHeaders(origin: string): Record<string, string> {
  return { 'access-control-allow-origin': origin, vary: 'Origin' };
}
