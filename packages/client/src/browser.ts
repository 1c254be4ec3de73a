// The exports of this package in browsers; their types are those of `index.ts`. An etcd can be reached from Node only.

export { Auth } from './admin/auth.js';
export { Cluster } from './admin/cluster.js';
export { Ladder } from './admin/ladder.js';
export { Maintenance } from './admin/maintenance.js';
export { Client } from './browser/client.js';
export { votingEndpoints } from './client/voting-endpoints.js';
export { ConnectionWatch } from './connections/connection-watch.js';
export { ClientError } from './contracts/client-error.js';
export { Elections, Leadership } from './keyspace/election.js';
export { Keyspace } from './keyspace/keyspace.js';
export { Registration } from './keyspace/registration.js';
export { prefixEnd, toWireRange } from './kv/key-range.js';
export { KeyValue } from './kv/key-value.js';
export { compare, op, TxnBuilder } from './kv/txn.js';
export { LeaseKeeper } from './leases/lease-keeper.js';
export { Leases } from './leases/leases.js';
export { Mirror } from './mirror/mirror.js';
export { LiveView } from './watch/live-view.js';
export { Watcher } from './watch/watcher.js';
