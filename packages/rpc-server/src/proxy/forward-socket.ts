/**
 * Forwards a WebSocket from a standby to a member: the client's handshake, and then the bytes of both directions,
 * unchanged.
 */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { closeWith, rawHttpResponse } from '../http/closing-response.js';
import type { DialTls } from '../tls/tls-certificates.js';
import { forwardedHeaders } from './forward-http.js';
import { dialSocket, type ForwardOptions } from './member-socket.js';

/** Tries the targets in order until one answers the handshake; no call has been sent before. */
export function forwardUpgrade(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  targets: readonly URL[],
  tls: DialTls | undefined,
  options: ForwardOptions = {},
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
    const { socket: onward, answered } = dialSocket(target, tls, options);
    member = onward;
    const next = (): void => attempt(position + 1);
    onward.once('close', next);
    onward.write(handshake(request, target, options));
    onward.once('data', (first: Buffer) => {
      answered();
      onward.off('close', next).once('close', () => socket.destroy());
      socket.write(first);
      onward.write(head);
      socket.pipe(onward).pipe(socket);
    });
  };
  attempt(0);
  return { close: () => socket.destroy() };
}

function handshake(request: IncomingMessage, target: URL, options: ForwardOptions): string {
  const headers = { ...forwardedHeaders(request, target, options), connection: 'Upgrade', upgrade: 'websocket' };
  const lines = Object.entries(headers).flatMap(([name, value]) => [value].flat().map((one) => `${name}: ${one}`));
  return `${request.method} ${request.url} HTTP/1.1\r\n${lines.join('\r\n')}\r\n\r\n`;
}
