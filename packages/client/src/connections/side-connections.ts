// Short-lived connections beside those of the pool. They carry none of the user's calls, so nothing is queued on them.
import { Connection, type ConnectionDeps, type ConnectionOptions } from './connection.js';
import type { Endpoint } from './endpoint.js';

interface Shared {
  readonly connection: Connection;
  /** Resolves when the connection has opened or failed. */
  readonly settled: Promise<void>;
  users: number;
}

export class SideConnections {
  private readonly deps: Pick<ConnectionDeps, 'tls' | 'platform'>;
  private readonly options: ConnectionOptions;
  private readonly all = new Set<Connection>();
  // those that accept new calls
  private readonly byUrl = new Map<string, Shared>();
  private closed = false;

  constructor({ tls, platform }: Pick<ConnectionDeps, 'tls' | 'platform'>, options: ConnectionOptions) {
    this.deps = { tls, platform };
    this.options = options;
  }

  /**
   * Calls `work` with a connection whose cluster is unchecked. Work that overlaps shares one. Resolves with undefined if
   * the endpoint cannot be reached.
   */
  async use<T>(endpoint: Endpoint, work: (connection: Connection) => Promise<T>): Promise<T | undefined> {
    if (this.closed) return undefined;
    const shared = this.byUrl.get(endpoint.url) ?? this.dial(endpoint);
    shared.users += 1;
    try {
      await shared.settled;
      return shared.connection.isOpen ? await work(shared.connection) : undefined;
    } finally {
      shared.users -= 1;
      if (shared.users === 0) shared.connection.close();
    }
  }

  close(): void {
    this.closed = true;
    for (const connection of this.all) connection.close();
  }

  private dial(endpoint: Endpoint): Shared {
    const { promise: settled, resolve: settle } = Promise.withResolvers<void>();
    const retire = (): void => {
      if (this.byUrl.get(endpoint.url) === shared) this.byUrl.delete(endpoint.url);
    };
    const closed = (): void => {
      retire();
      this.all.delete(connection);
      settle();
    };
    const events = { opened: settle, room: () => {}, goaway: retire, closed };
    const connection = new Connection({ ...this.deps, endpoint, events }, this.options);
    const shared = { connection, settled, users: 0 };
    this.all.add(connection);
    this.byUrl.set(endpoint.url, shared);
    return shared;
  }
}
