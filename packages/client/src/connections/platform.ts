// What differs between Node and browsers.
import type { Socket, SocketDeps, SocketOptions } from './socket.js';
import type { Transport, TransportDeps, TransportOptions } from './transport.js';

export interface Platform {
  readonly openSocket: (deps: SocketDeps, options: SocketOptions) => Socket;
  /** Missing if the platform has no HTTP/2. */
  readonly openGrpc?: (deps: GrpcDeps, options: TransportOptions) => Transport;
  /** Undefined if the platform cannot hash in pieces; then there are no snapshots. */
  readonly sha256: (() => PieceHash) | undefined;
  /** Whether endpoints may be unix sockets. Default false. */
  readonly hasUnixSockets?: boolean;
  /** The scopes of the callbacks of locks and leaderships. */
  readonly scopes: { outside(work: () => void): void };
}

export interface GrpcDeps extends TransportDeps {
  /** Why the endpoint took no WebSocket, if that was tried first. */
  readonly webSocketError: Error | undefined;
}

export interface PieceHash {
  update(piece: Uint8Array): unknown;
  digest(): Uint8Array;
}
