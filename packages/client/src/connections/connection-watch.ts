// Events of the connections, for an application that logs them or reports its readiness. Calls do not need them.
import { EventEmitter } from 'events';

export interface ConnectionEventMap {
  /** Calls can go to this endpoint. */
  open: [endpoint: string];
  /** A connection was lost; `error` is why. The client reconnects by itself. */
  lost: [endpoint: string, error: Error];
  /** A connection attempt failed. The client tries again by itself. */
  failed: [endpoint: string, error: Error];
}

/** Emits the events of a client's connections. */
export class ConnectionWatch extends EventEmitter<ConnectionEventMap> {}
