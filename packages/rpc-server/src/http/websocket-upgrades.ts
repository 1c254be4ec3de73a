/**
 * Accepts upgrades to WebSocket only. Java's HTTP client and `curl --http2` offer an upgrade to HTTP/2 with each first
 * request; a server may ignore that and answer over HTTP/1.1 (RFC 9110, section 7.8).
 */
import type { IncomingMessage, Server } from 'node:http';
import type { Duplex } from 'node:stream';
import { Server as TlsServer } from 'node:tls';

export type UpgradeListener = (request: IncomingMessage, socket: Duplex, head: Buffer) => void;

export function onWebSocket(server: Server, listener: UpgradeListener): void {
  // Node 26 needs this, since it reads the body of an upgrade itself. Early versions of 22 and 24 ignore it.
  Object.assign(server, { shouldUpgradeCallback: offersWebSocket });
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    if (offersWebSocket(request)) listener(request, socket, head);
    else serveWithoutUpgrade(server, request, socket, head);
  });
}

function offersWebSocket({ headers }: IncomingMessage): boolean {
  return headers.upgrade?.toLowerCase() === 'websocket';
}

/**
 * A Node without `shouldUpgradeCallback` detaches the connection at any upgrade. So it is passed to the server again,
 * with the request but without the offer.
 */
function serveWithoutUpgrade(server: Server, request: IncomingMessage, socket: Duplex, head: Buffer): void {
  const lines = [`${request.method} ${request.url} HTTP/${request.httpVersion}`];
  const { rawHeaders } = request;
  for (let at = 0; at < rawHeaders.length; at += 2) {
    if (rawHeaders[at]?.toLowerCase() !== 'upgrade') lines.push(`${rawHeaders[at]}: ${rawHeaders[at + 1]}`);
  }
  socket.unshift(Buffer.concat([Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1'), head]));
  server.emit(server instanceof TlsServer ? 'secureConnection' : 'connection', socket);
  socket.resume();
}
