// The client in Node.

import { AsyncLocalStorage } from 'node:async_hooks';
import { createHash } from 'node:crypto';
import { ClientBase, type ClientDeps, type ClientPlatform } from '../client/client-base.js';
import type { ClientOptions } from '../contracts/client-options.js';
import { GrpcTransport } from '../grpc/grpc-transport.js';
import { GuardScopes } from '../keyspace/guard-scopes.js';
import { rotatingLookup } from './rotating-lookup.js';
import { openSocket } from './socket.js';

const NODE: ClientPlatform = {
  openSocket,
  openGrpc: (deps, options) => new GrpcTransport(rotatingLookup(deps.endpoint, deps.attempt), deps, options),
  sha256: () => createHash('sha256'),
  hasUnixSockets: true,
  scopes: new GuardScopes(new AsyncLocalStorage()),
};

/** A connection to a cluster: the keyspace of all keys, and calls about leases, members and users. */
export class Client extends ClientBase {
  /**
   * Creates a client, which connects on its first call.
   * @throws ClientError INVALID_ARGUMENT for wrong endpoints or options
   */
  constructor(deps: ClientDeps, options: ClientOptions = {}) {
    super(NODE, deps, options);
  }
}
