// The exports of this package in browsers; their types are those of `index.ts`. An etcd can be reached from Node only.
export { Client } from './browser/client.js';
export { votingEndpoints } from './client/voting-endpoints.js';
export { ClientError } from './contracts/client-error.js';
export { prefixEnd, toWireRange } from './kv/key-range.js';
export { KeyValue } from './kv/key-value.js';
export { compare, op } from './kv/txn.js';
export { Mirror } from './mirror/mirror.js';
