/**
 * Forwards an HTTP/1.1 request from a standby to a member, unchanged: method, path, query, body, and the user's own
 * credentials. A request that was forwarded once is not forwarded again.
 */
import { type ClientRequest, type IncomingMessage, request as requestHttp, type ServerResponse } from 'node:http';
import { request as requestHttps } from 'node:https';
import type { LookupFunction } from 'node:net';
import { FORWARDED_HEADER } from '../http/forwarded.js';
import { answerText } from '../http/http-answer.js';
import type { DialTls } from '../tls/tls-certificates.js';
import { dialDeadline } from './dial-deadline.js';

/** A member that has not accepted the connection by then counts as gone. */
const CONNECT_TIMEOUT_MS = 2000;

/** Headers of the connection, which are not forwarded (RFC 9110, section 7.6.1). */
const HOP_HEADERS: ReadonlySet<string> = new Set([
  'connection',
  'keep-alive',
  'proxy-authenticate',
  'proxy-authorization',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
]);

/** The headers for the member, without Origin: the standby has checked it against its own host names. */
export function forwardedHeaders(request: IncomingMessage, target: URL): Record<string, string | string[]> {
  const kept: Record<string, string | string[]> = {};
  for (const [name, value] of Object.entries(request.headers)) {
    if (value !== undefined && name !== 'origin' && !HOP_HEADERS.has(name)) kept[name] = value;
  }
  const from = [request.headers['x-forwarded-for'], request.socket.remoteAddress].filter(Boolean).join(', ');
  return { ...kept, host: target.host, [FORWARDED_HEADER]: '1', ...(from === '' ? {} : { 'x-forwarded-for': from }) };
}

/** Tries the targets in order until one accepts a connection; nothing of the request has been sent before. */
export function forwardRequest(
  request: IncomingMessage,
  response: ServerResponse,
  targets: readonly URL[],
  tls: DialTls | undefined,
  lookup?: LookupFunction,
): void {
  let onward: ClientRequest | null = null;
  response.on('close', () => onward?.destroy());
  const attempt = (position: number): void => {
    const target = targets[position];
    if (response.destroyed) return;
    if (target === undefined) {
      request.resume();
      answerText(response, 503, 'no member of the cluster takes a connection');
      return;
    }
    onward = passOn(request, response, target, { tls, lookup }, () => attempt(position + 1));
  };
  attempt(0);
}

/** `onUnreachable` is called if the target accepts no connection; then nothing has been sent. */
function passOn(
  request: IncomingMessage,
  response: ServerResponse,
  target: URL,
  { tls, lookup }: { readonly tls: DialTls | undefined; readonly lookup: LookupFunction | undefined },
  onUnreachable: () => void,
): ClientRequest {
  const secure = target.protocol === 'https:';
  const { hostname, port } = target;
  const deadline = dialDeadline(CONNECT_TIMEOUT_MS, () => giveUp(), lookup);
  let giveUp = (): void => undefined;
  const onward = (secure ? requestHttps : requestHttp)({
    ...tls,
    lookup: deadline.lookup,
    hostname: hostname.replace(/^\[|\]$/g, ''),
    port,
    method: request.method,
    path: request.url,
    headers: forwardedHeaders(request, target),
  });
  let connected = false;
  giveUp = () => onward.destroy(new Error('no connection in time'));
  const begin = (): void => {
    connected = true;
    deadline.cancel();
    request.pipe(onward);
  };
  onward.once('socket', (socket) => {
    if (socket.connecting) socket.once(secure ? 'secureConnect' : 'connect', begin);
    else begin();
  });
  onward.on('response', (answer) => {
    const headers = Object.fromEntries(Object.entries(answer.headers).filter(([name]) => !HOP_HEADERS.has(name)));
    response.writeHead(answer.statusCode ?? 502, headers);
    answer.pipe(response);
    answer.on('error', () => response.destroy());
  });
  onward.on('error', (error) => {
    deadline.cancel();
    if (!connected) {
      onUnreachable();
      return;
    }
    request.resume();
    if (response.headersSent) response.destroy();
    else answerText(response, 503, `the member at ${target.host} does not answer: ${error.message}`);
  });
  return onward;
}
