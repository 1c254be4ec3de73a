/**
 * Closes a connection after a last answer: the answer is sent first, and a client that neither reads nor closes is
 * disconnected after a second, so that it cannot keep the socket open.
 */
import type { Duplex } from 'node:stream';
import { memoryOf } from '../memory/client-memory.js';

const LINGER_MS = 1000;

/**
 * Sends `answer`, then closes. What the client still sends is discarded.
 *
 * For HTTP/2, send nothing: gRPC clients count a connection as successful once they have received settings, and
 * reconnect at once when it closes, hundreds of times a second. If it closes before that, they wait longer each time.
 */
export function closeWith(socket: Duplex, answer: string | Uint8Array = ''): void {
  const cut = setTimeout(() => socket.destroy(), LINGER_MS);
  socket.once('close', () => clearTimeout(cut));
  // Errors need no report: the connection is about to be closed anyway.
  socket.on('error', () => socket.destroy());
  discardInput(socket);
  socket.end(answer);
}

/** Reading counts toward the time of a turn, also if nobody needs the data. */
export function discardInput(socket: Duplex): void {
  const { pace } = memoryOf(socket).budget;
  socket.on('data', () => pace.received()).resume();
}

/** An HTTP/1.1 answer for when there is no ServerResponse: for upgrades and invalid requests. */
export function rawHttpResponse(status: string, text: string, headers: Readonly<Record<string, string>> = {}): string {
  const body = `${text}\n`;
  const length = Buffer.byteLength(body);
  const more = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  return `HTTP/1.1 ${status}\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: ${length}\r\n${more.join('')}Connection: close\r\n\r\n${body}`;
}
