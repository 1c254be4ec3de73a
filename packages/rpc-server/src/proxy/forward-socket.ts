/**
 * Forwards a WebSocket from a standby to a member: the client's handshake, and then the bytes of both directions,
 * unchanged.
 */
import type { IncomingMessage } from 'node:http';
import { connect as connectTcp, isIP, type LookupFunction, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { closeWith, rawHttpResponse } from '../http/closing-response.js';
import type { DialTls } from '../tls/tls-certificates.js';
import { dialDeadline } from './dial-deadline.js';
import { forwardedHeaders } from './forward-http.js';

const CONNECT_TIMEOUT_MS = 2000;

/** Tries the targets in order until one accepts a connection; nothing of the request has been sent before. */
export function forwardUpgrade(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  targets: readonly URL[],
  tls: DialTls | undefined,
  lookup?: LookupFunction,
): { close(): void } {
  let member: Socket | null = null;
  socket.on('error', () => socket.destroy());
  socket.once('close', () => member?.destroy());
  const attempt = (position: number): void => {
    const target = targets[position];
    if (socket.destroyed) return;
    if (target === undefined) {
      closeWith(socket, rawHttpResponse('503 Service Unavailable', 'no member of the cluster takes a connection'));
      return;
    }
    const deadline = dialDeadline(
      CONNECT_TIMEOUT_MS,
      () => member?.destroy(new Error('no connection in time')),
      lookup,
    );
    const onward = connect(target, tls, deadline.lookup);
    member = onward;
    const next = (): void => {
      deadline.cancel();
      onward.destroy();
      attempt(position + 1);
    };
    onward.once('close', deadline.cancel);
    onward.once('error', next);
    onward.once(target.protocol === 'https:' ? 'secureConnect' : 'connect', () => {
      deadline.cancel();
      onward.off('error', next);
      onward.on('error', () => socket.destroy());
      onward.once('close', () => socket.destroy());
      onward.write(handshake(request, target));
      onward.write(head);
      socket.pipe(onward).pipe(socket);
    });
  };
  attempt(0);
  return { close: () => socket.destroy() };
}

function connect(target: URL, tls: DialTls | undefined, lookup: LookupFunction): Socket {
  const host = target.hostname.replace(/^\[|\]$/g, '');
  const port = Number(target.port || (target.protocol === 'https:' ? 443 : 80));
  if (target.protocol === 'https:')
    return connectTls({ ...tls, host, port, lookup, ...(isIP(host) === 0 ? { servername: host } : {}) });
  return connectTcp({ host, port, lookup, noDelay: true });
}

function handshake(request: IncomingMessage, target: URL): string {
  const headers = { ...forwardedHeaders(request, target), connection: 'Upgrade', upgrade: 'websocket' };
  const lines = Object.entries(headers).flatMap(([name, value]) => [value].flat().map((one) => `${name}: ${one}`));
  return `${request.method} ${request.url} HTTP/1.1\r\n${lines.join('\r\n')}\r\n\r\n`;
}
