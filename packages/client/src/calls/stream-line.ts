// Streams that wait for a connection: of watches, lease renewals and snapshots. Their number is limited by that of the
// watchers and leases, so none waits for capacity, or for a call.
import { onAbort } from '@understudy/waiting';
import type { EndpointPool } from '../connections/endpoint-pool.js';
import type { EndpointState } from '../connections/endpoint-state.js';
import { abortedError, type ClientError } from '../contracts/client-error.js';

/** The endpoints on which a stream may be opened. */
export interface StreamRoute {
  /** Only this endpoint; undefined for any voter, in turn. */
  readonly pinned: string | undefined;
  readonly avoid: EndpointState | undefined;
  /** Set for a watch that prefers a reader: it selects which one. */
  readonly readerTurn?: number | undefined;
}

interface Waiter {
  readonly route: StreamRoute;
  readonly resolve: (state: EndpointState) => void;
  readonly reject: (error: ClientError) => void;
}

export class StreamLine {
  private readonly pool: EndpointPool;
  private readonly waiters = new Set<Waiter>();

  constructor(pool: EndpointPool) {
    this.pool = pool;
  }

  get size(): number {
    return this.waiters.size;
  }

  /** Waits for an endpoint. The signal must not be aborted yet. @throws ClientError CANCELLED by the signal */
  wait(route: StreamRoute, signal: AbortSignal): Promise<EndpointState> {
    return new Promise((resolve, reject) => {
      const state = this.find(route);
      if (state !== undefined) {
        resolve(state);
        return;
      }
      const leave = (): void => {
        unlisten();
        this.waiters.delete(waiter);
      };
      const waiter: Waiter = {
        route,
        resolve: (found) => {
          leave();
          resolve(found);
        },
        reject: (error) => {
          leave();
          reject(error);
        },
      };
      const unlisten = onAbort(signal, () => waiter.reject(abortedError(signal, 'not-applied', undefined)));
      this.waiters.add(waiter);
    });
  }

  /** To be called when a connection may have become available. */
  place(): void {
    for (const waiter of this.waiters) {
      const state = this.find(waiter.route);
      if (state !== undefined) waiter.resolve(state);
    }
  }

  refuse(error: ClientError, isMeant: (pinned: string | undefined) => boolean = () => true): void {
    for (const waiter of this.waiters) if (isMeant(waiter.route.pinned)) waiter.reject(error);
  }

  private find({ pinned, avoid, readerTurn }: StreamRoute): EndpointState | undefined {
    const reader = readerTurn === undefined ? undefined : this.pool.routeToReader('watch', readerTurn);
    if (reader !== undefined) return reader;
    return pinned === undefined ? this.pool.route(false, avoid) : this.pool.routeTo(pinned);
  }
}
