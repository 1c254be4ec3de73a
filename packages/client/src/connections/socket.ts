// What a connection needs of a WebSocket. Node's is in `node/socket.ts`, a browser's in `browser/socket.ts`.
import type { TlsOptions } from '../contracts/tls-options.js';
import type { Endpoint } from './endpoint.js';

export interface Socket {
  readonly isOpen: boolean;
  /** Bytes handed to `send` and not yet passed to the system. */
  readonly bufferedBytes: number;
  /** Bytes received so far, also of an incomplete message; undefined if this socket does not count them. */
  readonly bytesRead: number | undefined;
  /** Calls back when the frame was sent, or never will be. */
  send(frame: Uint8Array, sent: () => void): void;
  /** Closes at once, without a closing handshake. */
  terminate(): void;
}

export interface SocketEvents {
  opened(): void;
  /** One whole message; undefined for a text message, which our servers never send. */
  message(frame: Uint8Array | undefined): void;
  /** The socket has closed or never opened. May be called more than once. */
  closed(reason: SocketEnd): void;
}

export interface SocketEnd {
  /** Undefined if the other side closed the connection without a reason. */
  readonly error?: Error | undefined;
  /** The URL, if the handshake was answered with a redirect. */
  readonly redirect?: string | undefined;
  /** A server was reached that is not known to be Understudy, and it took no WebSocket. */
  readonly maySpeakGrpc?: boolean;
}

export interface SocketDeps {
  readonly endpoint: Endpoint;
  readonly protocol: string;
  readonly tls: TlsOptions | undefined;
  readonly events: SocketEvents;
  /** Rises with each connection. The transports that one connection tries share it, and so dial the same address. */
  readonly attempt?: number | undefined;
}

export interface SocketOptions {
  readonly dialTimeoutMs: number;
  readonly maxFrameBytes: number;
}
