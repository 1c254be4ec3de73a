// Types of requests and answers, so that a program can name them without the protocol package, which pnpm hides from
// it.
export type {
  AddMemberResponse,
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
  BackupStatus,
  CancelLeaveResponse,
  ClusterAlarm,
  ClusterEvent,
  ClusterState,
  ClusterStatusResponse,
  CompactionResponse,
  Compare,
  DefragmentResponse,
  DeleteRangeRequest,
  DemoteMemberResponse,
  DrainResponse,
  HashKVResponse,
  HashResponse,
  LadderMember,
  LeaseGrantResponse,
  LeaseKeepAliveResponse,
  LeaseLeasesResponse,
  LeaseRevokeResponse,
  LeaseTimeToLiveResponse,
  LeaveResponse,
  Member,
  MemberAddResponse,
  MemberListResponse,
  MemberPromoteResponse,
  MemberRemoveResponse,
  MemberReport,
  MemberSample,
  MemberSeries,
  MemberUpdateResponse,
  MethodDescriptor,
  MigrationStatus,
  MoveLeaderResponse,
  Outcome,
  PauseResponse,
  PlanHold,
  PolicyGetResponse,
  PolicySetResponse,
  PolicySetting,
  PromoteMemberResponse,
  PutRequest,
  RangeRequest,
  ReplaceMemberResponse,
  RequestOp,
  ResponseHeader,
  ResumeResponse,
  StandbyApproveResponse,
  StandbyEntry,
  StandbyListResponse,
  StandbyRemoveResponse,
  StatusResponse,
  TimelineMachine,
  TimelineStep,
  TxnRequest,
  WhatIfResponse,
  WhoAmIResponse,
} from '@understudy/protocol';
export { type Access, Auth, type UserAddOptions } from './admin/auth.js';
export { Cluster, type NewMember } from './admin/cluster.js';
export type { ClusterPicture } from './admin/cluster-picture.js';
export { type AddedMember, Ladder, type PolicyWords, type SetPolicyOptions, type WhatIf } from './admin/ladder.js';
export type { LeaveOptions } from './admin/leave.js';
export { type HashKvOptions, type Health, Maintenance } from './admin/maintenance.js';
export type { PictureOptions } from './admin/observers.js';
export type { SnapshotOptions, SnapshotProgress } from './admin/snapshot-download.js';
export type { ClientDeps, CloseOptions, CompactOptions } from './client/client-base.js';
export { votingEndpoints } from './client/voting-endpoints.js';
export { type ConnectionEventMap, ConnectionWatch } from './connections/connection-watch.js';
export type { Credentials } from './connections/credentials.js';
export type { CallOptions, WriteOptions } from './contracts/call-options.js';
export {
  ClientError,
  type ClientErrorCode,
  type ClientErrorDetails,
  type ClusterChange,
} from './contracts/client-error.js';
export type { ClientOptions, ReadersMode } from './contracts/client-options.js';
export type { RetryMode } from './contracts/retry-policy.js';
export type { TlsOptions } from './contracts/tls-options.js';
export type { UpdateOptions } from './keyspace/conflicts.js';
export { Elections, Leadership, type ObserveOptions } from './keyspace/election.js';
export type { DeleteOptions, GetOptions, PutOptions, RangeOptions, ScanOptions } from './keyspace/key-options.js';
export { Keyspace } from './keyspace/keyspace.js';
export type { Lock } from './keyspace/lock.js';
export type { OwnershipOptions } from './keyspace/queue-entry.js';
export { type RegisterOptions, Registration, type RegistrationEvents } from './keyspace/registration.js';
export type { Transaction } from './keyspace/transact.js';
export type { Updater } from './keyspace/update.js';
export { type Bytes, type KeyRange, prefixEnd, toWireRange, type WireRange } from './kv/key-range.js';
export { KeyValue, type KeyValueJson } from './kv/key-value.js';
export type { DeleteFields, LeaseId, PutFields, RangeFields, ReadFields } from './kv/kv-requests.js';
export type {
  DeleteResult,
  GetResult,
  OpResult,
  PutResult,
  RangeResult,
  ResultOfKind,
  TxnResult,
} from './kv/kv-results.js';
export { type CompareOperator, compare, op, TxnBuilder, type TxnSpec } from './kv/txn.js';
export type { DeleteOp, GetOp, PutOp, ResultList, TxnOp, TxnResultOf } from './kv/txn-types.js';
export { LeaseKeeper, type LeaseKeeperEvents, type LeaseKeeperOptions } from './leases/lease-keeper.js';
export { type GrantOptions, Leases, type TimeToLiveOptions } from './leases/leases.js';
export {
  Mirror,
  type MirrorOptions,
  type MirrorProgress,
} from './mirror/mirror.js';
export type { Difference, MirrorCheck } from './mirror/mirror-compare.js';
export { Client } from './node/client.js';
export { LiveView, type LiveViewEvents, type ViewOptions } from './watch/live-view.js';
export { type WatchEvent, Watcher, type WatchOptions, type WatchUpdate } from './watch/watcher.js';
