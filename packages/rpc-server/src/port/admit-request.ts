/** What precedes every plain HTTP request of the client port: the host guard, and the headers of CORS. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { HostGuard } from '../http/host-guard.js';
import { answerText } from '../http/http-answer.js';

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
  response.setHeader('access-control-allow-origin', allowed);
  response.setHeader('vary', 'Origin');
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
