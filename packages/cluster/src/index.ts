export type { PolicySettings } from '@understudy/membership';
export type { ReplicaLogger, ReplicaOptions, ReplicaTls } from './replica/options.js';
export type { QueryResult, ReadonlyState } from './replica/query-result.js';
export { type Recovery, recoverReplica } from './replica/recover-replica.js';
export type {
  CallOptions,
  DetailedStatus,
  Explanation,
  LeaderWork,
  MachineInfo,
  Members,
  ProposeOptions,
  ReadOptions,
  ReadyOptions,
  Replica,
  ReplicaPolicy,
  ReplicaStatus,
  Role,
  RunningReplica,
  StateDifference,
  TypedReplica,
} from './replica/replica.js';
export { startReplica } from './replica/start-replica.js';
export { ClusterError, type ClusterErrorCode } from './runtime/errors.js';
export type { DatabaseState, LoggedCommand, MemoryState, ReplicaState, StateFactory } from './state/contracts.js';
export { defineState, type StateDefinition } from './state/typed/define-state.js';
export type { Commands } from './state/typed/defined-state.js';
export type { CommandContext } from './state/typed/entry-context.js';
