/**
 * Forwards an HTTP/1.1 request from a standby to a member, unchanged: method, path, query, body, and the user's own
 * credentials. A request that was forwarded once is not forwarded again.
 */
import {
  Agent,
  type ClientRequest,
  type IncomingMessage,
  request as requestHttp,
  type ServerResponse,
} from 'node:http';
import { findMethodByHttpPath } from '@understudy/protocol';
import { FORWARDED_HEADER } from '../http/forwarded.js';
import { pathOf } from '../http/http-request.js';
import { accountOf, countUnsent, headBytes } from '../http/response-memory.js';
import { answerUnavailable } from '../http/unavailable.js';
import { Arrival } from '../memory/arrival.js';
import type { CallAccount } from '../memory/call-account.js';
import { PIPE_BYTES } from '../memory/costs.js';
import { CHAIN_HEADER } from '../tls/certificate-relay.js';
import type { DialTls } from '../tls/tls-certificates.js';
import { dialForClient } from './client-dial.js';
import { type ForwardOptions, markOf, whyNotForwarded } from './member-socket.js';
import { countWhilePaused } from './paused-pipe.js';
import type { DialEnd } from './staggered-dial.js';
import { connectVerified } from './verified-dial.js';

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

/** One object, so that callers without options share their connections. */
const NO_OPTIONS: ForwardOptions = {};

/** The headers for the member, without Origin: the standby has checked it against its own host names. */
export function forwardedHeaders(
  request: IncomingMessage,
  target: URL,
  options: ForwardOptions,
): Record<string, string | string[]> {
  const kept: Record<string, string | string[]> = {};
  for (const [name, value] of Object.entries(request.headers)) {
    if (value !== undefined && name !== 'origin' && name !== CHAIN_HEADER && !HOP_HEADERS.has(name)) kept[name] = value;
  }
  const from = [request.headers['x-forwarded-for'], request.socket.remoteAddress].filter(Boolean).join(', ');
  return {
    ...kept,
    host: target.host,
    [FORWARDED_HEADER]: markOf(options),
    ...(from === '' ? {} : { 'x-forwarded-for': from }),
  };
}

/** Sends the request to the first of the targets that accepts a connection, and to no other. */
export function forwardRequest(
  request: IncomingMessage,
  response: ServerResponse,
  targets: readonly URL[],
  tls: DialTls | undefined,
  options: ForwardOptions = NO_OPTIONS,
): void {
  if (response.destroyed) return;
  const memory = accountOf(request, response);
  response.once('close', () => memory.release());
  if (!memory.open(findMethodByHttpPath(pathOf(request)), 2 * headBytes(request))) {
    refuse(request, response, memory.refusal().text);
    return;
  }
  const arrival = new Arrival(memory);
  if (!arrival.needs(Math.min(Number(request.headers['content-length']) || 0, PIPE_BYTES))) {
    refuse(request, response, memory.refusal().text);
    return;
  }
  request.once('end', () => arrival.end());
  response.once('close', () => arrival.end());
  const dial = (target: URL, end: DialEnd): ClientRequest =>
    passOn(request, response, target, tls, options, end, memory);
  const dialling = dialForClient(memory.connection, targets, dial, (failure) =>
    refuse(request, response, failure === 'no-memory' ? memory.refusal().text : whyNotForwarded(options)),
  );
  response.on('close', dialling.destroy);
}

function refuse(request: IncomingMessage, response: ServerResponse, text: string): void {
  request.resume();
  answerUnavailable(request, response, text);
}

/** Nothing is sent before the connection is open and verified. */
function passOn(
  request: IncomingMessage,
  response: ServerResponse,
  target: URL,
  tls: DialTls | undefined,
  options: ForwardOptions,
  end: DialEnd,
  memory: CallAccount,
): ClientRequest {
  const onward = requestHttp({
    agent: agentFor(target, tls, options),
    method: request.method,
    path: request.url,
    headers: forwardedHeaders(request, target, options),
  });
  let connected = false;
  const { pace } = memory.connection.budget;
  onward.once('socket', (socket) => {
    if (onward.destroyed) return;
    connected = true;
    pace.add(socket);
    end.answered();
    request.pipe(onward).once('close', () => request.unpipe().resume());
    request.on('data', () => memory.connection.progressed());
  });
  onward.on('response', (answer) => {
    const headers = Object.fromEntries(Object.entries(answer.headers).filter(([name]) => !HOP_HEADERS.has(name)));
    // The member has refused the request before its end, so no other can follow on this connection.
    if (!request.complete && answer.headers.connection === 'close') headers['connection'] = 'close';
    response.writeHead(answer.statusCode ?? 502, headers);
    answer.pipe(response);
    answer.on('data', () => {
      pace.received();
      countUnsent(response, memory);
    });
    countWhilePaused(answer, memory.connection);
    answer.on('error', () => response.destroy());
  });
  onward.on('error', (error) => {
    if (!connected) {
      end.failed();
      return;
    }
    // An answer that has begun reports its own error, and may be complete although the request is not.
    if (!response.headersSent)
      answerUnavailable(request, response, `the member at ${target.host} does not answer: ${error.message}`);
  });
  return onward;
}

const IDLE_MS = 5000;

const pools = new WeakMap<ForwardOptions, Map<string, { readonly agent: Agent; readonly tls: DialTls | undefined }>>();

/**
 * A pool of verified connections, shared by calls with the same arguments. Node's global pool would also offer
 * unverified ones. The agent adds TLS itself, so it is used with `node:http` for both schemes.
 */
function agentFor(target: URL, tls: DialTls | undefined, options: ForwardOptions): Agent {
  const byOrigin = pools.get(options);
  const known = byOrigin?.get(target.origin);
  if (known !== undefined && known.tls === tls) return known.agent;
  const agent = Object.assign(new Agent({ keepAlive: true, timeout: IDLE_MS }), {
    createConnection: (_: unknown, done: Parameters<typeof connectVerified>[3]) =>
      connectVerified(target, tls, options, done),
  });
  pools.set(options, (byOrigin ?? new Map()).set(target.origin, { agent, tls }));
  return agent;
}
