// Says why an endpoint took no WebSocket. The usual causes look alike to the system: the wrong scheme, a refused client
// certificate, and a proxy that passes only gRPC.
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { connect } from 'node:tls';
import type { Endpoint } from '../connections/endpoint.js';

const PROXY = 'a proxy before a member must pass WebSocket (HTTP/1.1 upgrades) or plain TCP';
const REFUSED_CERTIFICATE =
  'it probably refused the client certificate (untrusted CA, expired, revoked, or name not allowed), and its log says why';
/** How long the search for a cause may delay the failure. */
const PROBE_TIMEOUT_MS = 1000;
const MAX_REASON_CHARACTERS = 500;
/** Answers of our own servers, which say why. */
const OURS: ReadonlySet<number | undefined> = new Set([307, 403, 503]);
/** The type of the frame with which every HTTP/2 server begins, and that of the frame with which it gives up. */
const HTTP2_FRAMES: ReadonlySet<number | undefined> = new Set([4, 7]);

/** The endpoint may be an etcd, or a proxy that passes only gRPC. */
export class NoWebSocket extends Error {}

/** For a handshake that was answered by something else than an upgrade. Never rejects. */
export async function explainRefusal(endpoint: Endpoint, response: IncomingMessage): Promise<Error> {
  const { statusCode, headers } = response;
  const body = await beginningOf(response);
  // The words of Go, of nginx and of Apache.
  if (!endpoint.secure && statusCode === 400 && /HTTPS|TLS|SSL/.test(body)) return new Error(servesTls(endpoint));
  const [reason = ''] = /html/.test(headers['content-type'] ?? '') ? [] : body.trim().split('\n');
  const shown = reason.length > MAX_REASON_CHARACTERS ? `${reason.slice(0, MAX_REASON_CHARACTERS)}...` : reason;
  const said = reason === '' ? '' : ` (${shown})`;
  const text = `${endpoint.name} answered the handshake with HTTP ${statusCode}${said}`;
  if (OURS.has(statusCode) && reason !== '') return new Error(text);
  return new NoWebSocket(`${text}; it is not a client port of Understudy, or ${PROXY}`);
}

/** For a handshake without an answer in HTTP/1.1; `error` itself if it says enough. Never rejects. */
export async function explainFailure(
  endpoint: Endpoint,
  error: Error,
  hasCertificate: boolean,
  signal: AbortSignal,
): Promise<Error> {
  const { code = '', rawPacket } = error as NodeJS.ErrnoException & { rawPacket?: Buffer };
  const { name, secure } = endpoint;
  const because = (text: string): Error => new Error(text, { cause: error });
  const noWebSocket = (text: string): Error => new NoWebSocket(`${text} ${PROXY}`, { cause: error });
  // The error for a name with several addresses has no text of its own.
  const { errors } = error as Partial<AggregateError>;
  if (errors !== undefined) return because(errors.map(({ message }) => message).join('; '));
  // Bun does not pass on the answer to a handshake.
  if (/Expected 101/.test(error.message)) return noWebSocket(`${name} refused the handshake;`);
  if (/handshake has timed out/.test(error.message)) return because(`${name} has not answered the handshake in time`);
  const isUnreadable = code.startsWith('HPE_');
  if (
    (isUnreadable && rawPacket?.[0] === 0 && HTTP2_FRAMES.has(rawPacket[3])) ||
    /no application protocol/.test(error.message)
  ) {
    return noWebSocket(`${name} speaks only HTTP/2;`);
  }
  const [, alert] = /alert ([a-z ]+)/.exec(error.message) ?? [];
  if (alert !== undefined) {
    const hint = /certificate|unknown ca/.test(alert) ? "; check the client's certificate" : '';
    return because(`${name} refused the TLS connection: ${alert}${hint}`);
  }
  // A plain port answers a TLS handshake with text, or closes the connection.
  const gotText = /wrong version number|packet length too long/.test(error.message);
  if (secure && (gotText || (code === 'ECONNRESET' && (await answersPlainly(endpoint, signal))))) {
    return because(`${name} does not serve TLS; write it with ${schemeOf(endpoint)}://`);
  }
  if (hasCertificate && (code === 'ECONNRESET' || code === 'EPIPE')) {
    return noWebSocket(`${name} closed the connection (${error.message}); ${REFUSED_CERTIFICATE}; otherwise,`);
  }
  if (!isUnreadable && error.message !== 'socket hang up' && !/^(read|write) E(CONNRESET|PIPE)/.test(error.message)) {
    return error;
  }
  if (!secure && (await answersTls(endpoint, signal))) return because(servesTls(endpoint));
  return noWebSocket(`${name} closed the connection without an answer (${error.message}); if it is up,`);
}

function schemeOf({ socketPath }: Endpoint): string {
  return socketPath === undefined ? 'http' : 'unix';
}

function servesTls(endpoint: Endpoint): string {
  return `${endpoint.name} serves TLS; write it with ${schemeOf(endpoint)}s://`;
}

/** The request has no credentials. Some TLS servers answer it too, with status 400. */
async function answersPlainly({ url, socketPath }: Endpoint, signal: AbortSignal): Promise<boolean> {
  const { hostname, port } = new URL(socketPath === undefined ? url : 'wss://localhost');
  const probe = request(`http://${hostname}:${port || 443}/version`, { socketPath, agent: false }).end();
  const timer = setTimeout(() => probe.destroy(new Error('no answer')), PROBE_TIMEOUT_MS);
  try {
    const [response] = await once(probe, 'response', { signal });
    return response.statusCode !== 400;
  } catch {
    return false;
  } finally {
    clearTimeout(timer);
    probe.on('error', () => {}).destroy();
  }
}

/** Nothing is sent after the handshake, so the certificate need not be checked. */
async function answersTls({ url, socketPath }: Endpoint, signal: AbortSignal): Promise<boolean> {
  const address = (): { host: string; port: number } => {
    const { hostname, port } = new URL(url);
    return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || 80) };
  };
  const socket = connect({
    ...(socketPath === undefined ? address() : { path: socketPath }),
    rejectUnauthorized: false,
  });
  const timer = setTimeout(() => socket.destroy(new Error('no answer')), PROBE_TIMEOUT_MS);
  try {
    await once(socket, 'secureConnect', { signal });
    return true;
  } catch (error) {
    // Only TLS sends an alert, as when it wants a certificate.
    return /alert/i.test((error as Error).message);
  } finally {
    clearTimeout(timer);
    socket.on('error', () => {}).destroy();
  }
}

/** The first piece of the body; empty if none comes. */
async function beginningOf(response: IncomingMessage): Promise<string> {
  const timer = setTimeout(() => response.destroy(), PROBE_TIMEOUT_MS);
  try {
    for await (const chunk of response) return String(chunk);
  } catch {
    // The status is enough.
  } finally {
    clearTimeout(timer);
  }
  return '';
}
