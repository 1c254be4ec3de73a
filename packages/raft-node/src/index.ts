export { ConfChangeTransition, ConfChangeType } from '@understudy/raft-core';
export { type Clock, systemClock } from './contracts/clock.js';
export { RaftNodeError, type RaftNodeErrorCode } from './contracts/errors.js';
export type { Logger } from './contracts/logger.js';
export type { BootstrapMember, RaftNodeOptions } from './contracts/options.js';
export type { InstallIntent, LogRecovery, LogWrite, RaftLog } from './contracts/raft-log.js';
export {
  type Command,
  LongApply,
  type StagedSnapshot,
  type StateMachine,
  type StateSnapshot,
} from './contracts/state-machine.js';
export type {
  DisconnectCause,
  Lane,
  PeerAddress,
  PeerStatus,
  SendResult,
  Transport,
  TransportHandlers,
} from './contracts/transport.js';
export {
  type FileState,
  FileStateMachine,
  type FileStateMachineOptions,
} from './file-state-machine/file-state-machine.js';
export type { ConfChanged, LeaderChange } from './node/node-effects.js';
export {
  type CallOptions,
  type ProposeOptions,
  RaftNode,
  type RaftNodeDeps,
  type RaftNodeEvents,
} from './node/raft-node.js';
export type { PeerProgress, RaftNodeStatus, RecoveryStatus, ReplicationState } from './node/status.js';
export type { SnapshotProgress } from './snapshots/snapshot-sender.js';
