// Connects to a unix socket, with or without TLS.
import { connect, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';

/** A socket has no host, so its certificate must be for `localhost`, unless `tls` has another `servername`. */
export function connectToSocket(path: string, tls: ConnectionOptions | undefined, timeout: number): Socket {
  return tls === undefined
    ? connect({ path, timeout })
    : connectTls({ servername: 'localhost', ...tls, path, timeout });
}
