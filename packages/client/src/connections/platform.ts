// What differs between Node and browsers.
import type { Socket, SocketDeps, SocketOptions } from './socket.js';

export interface Platform {
  readonly openSocket: (deps: SocketDeps, options: SocketOptions) => Socket;
  /** Undefined if the platform cannot hash in pieces; then there are no snapshots. */
  readonly sha256: (() => PieceHash) | undefined;
  /** Whether endpoints may be unix sockets. Default false. */
  readonly hasUnixSockets?: boolean;
}

export interface PieceHash {
  update(piece: Uint8Array): unknown;
  digest(): Uint8Array;
}
