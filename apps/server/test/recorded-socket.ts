/** A raw connection, and everything that was received on it. */
import type { Socket } from 'node:net';

export function record(socket: Socket): { socket: Socket; received: () => string; closed: Promise<void> } {
  let text = '';
  socket.setEncoding('latin1');
  socket.on('data', (chunk: string) => {
    text += chunk;
  });
  socket.on('error', () => undefined);
  const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()));
  return { socket, received: () => text, closed };
}
