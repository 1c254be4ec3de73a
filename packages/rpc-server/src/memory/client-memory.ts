/** The memory budget as a program sees it, and the way from a socket to its part of the budget. */
import type { Duplex } from 'node:stream';
import { Budget, type ClientMemoryDeps, type ClientMemoryOptions } from './budget.js';
import type { ConnectionMemory } from './connection-memory.js';

const DEFAULT_BYTES = 512 * 1024 * 1024;

const connections = new WeakMap<Duplex, ConnectionMemory>();
let fallback: ClientMemory | undefined;

/** One memory budget for the connections, requests and answers of all clients of a process. */
export class ClientMemory {
  readonly #budget: Budget;

  constructor(deps: ClientMemoryDeps, options: ClientMemoryOptions) {
    this.#budget = new Budget(deps, options);
  }

  /** The size of the budget. */
  get bytes(): number {
    return this.#budget.bytes;
  }

  /** What is counted now. It can reach twice `bytes`. */
  get usedBytes(): number {
    return this.#budget.usedBytes;
  }

  /** Calls that were refused, and answers that were dropped. */
  get refusals(): number {
    return this.#budget.refusals;
  }

  /** Connections that were closed to free memory. */
  get closedConnections(): number {
    return this.#budget.closedConnections;
  }

  /** Counts a new connection and its calls, until its socket closes. `ClientPort` does this for its own. */
  accept(socket: Duplex): void {
    connections.set(socket, this.#budget.accept(socket));
  }
}

/** A socket that no budget has accepted belongs to a default one, which all such sockets of the process share. */
export function memoryOf(socket: Duplex): ConnectionMemory {
  if (!connections.has(socket)) {
    fallback ??= new ClientMemory({}, { bytes: DEFAULT_BYTES });
    fallback.accept(socket);
  }
  return connections.get(socket) as ConnectionMemory;
}
