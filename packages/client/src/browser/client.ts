// The client in a browser.
import { ClientBase, type ClientDeps } from '../client/client-base.js';
import type { ClientOptions } from '../contracts/client-options.js';
import { GuardScopes } from '../keyspace/guard-scopes.js';
import { openSocket } from './socket.js';

export class Client extends ClientBase {
  constructor(deps: ClientDeps, options: ClientOptions = {}) {
    super({ openSocket, sha256: undefined, scopes: new GuardScopes(undefined) }, deps, options);
  }
}
