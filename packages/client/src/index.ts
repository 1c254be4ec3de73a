// Types of requests and answers, so that a program can name them without the protocol package, which pnpm hides from
// it.
export type {
  AlarmMember,
  AlarmResponse,
  AlarmType,
  AuthDisableResponse,
  AuthEnableResponse,
  AuthRoleAddResponse,
  AuthRoleDeleteResponse,
  AuthRoleGetResponse,
  AuthRoleGrantPermissionResponse,
  AuthRoleListResponse,
  AuthRoleRevokePermissionResponse,
  AuthStatusResponse,
  AuthUserAddResponse,
  AuthUserChangePasswordResponse,
  AuthUserDeleteResponse,
  AuthUserGetResponse,
  AuthUserGrantRoleResponse,
  AuthUserListResponse,
  AuthUserRevokeRoleResponse,
  CompactionResponse,
  Compare,
  DefragmentResponse,
  DeleteRangeRequest,
  HashKVResponse,
  HashResponse,
  LeaseGrantResponse,
  LeaseKeepAliveResponse,
  LeaseLeasesResponse,
  LeaseRevokeResponse,
  LeaseTimeToLiveResponse,
  Member,
  MemberAddResponse,
  MemberListResponse,
  MemberPromoteResponse,
  MemberRemoveResponse,
  MemberUpdateResponse,
  MethodDescriptor,
  MoveLeaderResponse,
  Outcome,
  PutRequest,
  RangeRequest,
  RequestOp,
  ResponseHeader,
  StandbyApproveResponse,
  StandbyEntry,
  StandbyListResponse,
  StatusResponse,
  TxnRequest,
} from '@understudy/protocol';
export type { Access, Auth, UserAddOptions } from './auth.js';
export type { CallOptions } from './call-options.js';
export type { ClientDeps, CloseOptions, CompactOptions } from './client.js';
export { ClientError, type ClientErrorCode, type ClientErrorDetails } from './client-error.js';
export type { ClientOptions, ReadersMode } from './client-options.js';
export type { Cluster, NewMember } from './cluster.js';
export type { ConnectionEventMap, ConnectionWatch } from './connection-watch.js';
export type { Elections, Leadership, ObserveOptions } from './election.js';
export type { Credentials } from './endpoint-pool.js';
export { type Bytes, type KeyRange, prefixEnd, toWireRange, type WireRange } from './key-range.js';
export { KeyValue, type KeyValueJson } from './key-value.js';
export type {
  DeleteOptions,
  GetOptions,
  Keyspace,
  PutOptions,
  RangeOptions,
  ScanOptions,
} from './keyspace.js';
export type { DeleteFields, LeaseId, PutFields, RangeFields, ReadFields } from './kv-requests.js';
export type { DeleteResult, GetResult, OpResult, PutResult, RangeResult, TxnResult } from './kv-results.js';
export type { Ladder } from './ladder.js';
export type { LeaseKeeper, LeaseKeeperEvents, LeaseKeeperOptions } from './lease-keeper.js';
export type { GrantOptions, Leases, TimeToLiveOptions } from './leases.js';
export type { Lock } from './lock.js';
export type { HashKvOptions, Health, Maintenance } from './maintenance.js';
export {
  Mirror,
  type MirrorCheck,
  type MirrorDestination,
  type MirrorOptions,
  type MirrorProgress,
} from './mirror.js';
export type { Difference } from './mirror-compare.js';
export { Client } from './node/client.js';
export { EtcdGateway, type EtcdGatewayDeps, type EtcdGatewayOptions } from './node/etcd-gateway.js';
export type {
  /** @deprecated Use `OwnershipOptions`. */
  OwnershipOptions as ClaimOptions,
  OwnershipOptions,
} from './queue-entry.js';
export type { RetryMode } from './retry-policy.js';
export type { SnapshotOptions, SnapshotProgress } from './snapshot-download.js';
export type { TlsOptions } from './tls-options.js';
export { type CompareOperator, compare, op, type TxnBuilder, type TxnSpec } from './txn.js';
export type { DeleteOp, GetOp, PutOp, TxnOp, TxnResultOf } from './txn-types.js';
export { votingEndpoints } from './voting-endpoints.js';
export type { WatchEvent, Watcher, WatchOptions, WatchUpdate } from './watcher.js';
