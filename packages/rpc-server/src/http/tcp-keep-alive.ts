/** TCP keepalive, for connections whose protocol has no pings, such as a JSON stream. */
import type { Socket } from 'node:net';

const IDLE_MS = 30_000;

/** Makes the system close the socket if its peer has vanished. */
export function enableTcpKeepAlive(socket: Socket): void {
  socket.setKeepAlive(true, IDLE_MS);
}
