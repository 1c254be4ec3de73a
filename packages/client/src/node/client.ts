// The client in Node.
import { createHash } from 'node:crypto';
import { ClientBase, type ClientDeps } from '../client/client-base.js';
import type { Platform } from '../connections/platform.js';
import type { ClientOptions } from '../contracts/client-options.js';
import { openSocket } from './socket.js';

const NODE: Platform = { openSocket, sha256: () => createHash('sha256'), hasUnixSockets: true };

/** A connection to a cluster: the keyspace of all keys, and calls about leases, members and users. */
export class Client extends ClientBase {
  /**
   * Connects with the first call, not here.
   * @throws ClientError INVALID_ARGUMENT for wrong endpoints or options
   */
  constructor(deps: ClientDeps, options: ClientOptions = {}) {
    super(NODE, deps, options);
  }
}
