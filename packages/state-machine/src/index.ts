export {
  type ConfChangeContext,
  decodeConfChangeContext,
  encodeConfChangeContext,
  encodeLadderCommand,
  encodeMemberRecord,
  type Incarnation,
  type KnownMembership,
  type LeaveMark,
  type MemberPromotion,
  type MemberTriggers,
  newerIncarnation,
  type SetPolicy,
  type Silence,
  type StandbyCommand,
  type StandbyOutcome,
  type StandbyReportRecord,
} from '@understudy/cluster/internal/released';
export {
  bootstrapClusterId,
  bootstrapMemberId,
  type ClusterReport,
  clusterReport,
  formatId,
  hasLeft,
  isLearner,
  type LadderOutcome,
  type MemberRecord,
  MemberTable,
  type MemberView,
  newMemberRecord,
  randomId,
  type StandbyRecord,
  StandbyTable,
} from '@understudy/cluster/internal/tables';
export { readText, renameDurably, writeDurably } from '@understudy/store/internal';
export type { AlarmsChanged } from './commands/alarms.js';
export { type ApplyResult, applyCommand } from './commands/apply.js';
export { ApplyCounts } from './commands/apply-counts.js';
export { authChange } from './commands/auth-change.js';
export { authorize } from './commands/authorize.js';
export { MAX_CALLER_NAME_BYTES } from './commands/caller-envelope.js';
export type { AppliedState, Command, Observers, Refusal } from './commands/command.js';
export { decodeEntry, encodeCommand, encodeEntry } from './commands/entry.js';
export { bytesNeeded } from './commands/refusal.js';
export { commands } from './commands/table.js';
export { type FirstState, type Inheritance, restoreState } from './database/restore-state.js';
export { StateDirectory } from './database/state-directory.js';
export type { Corruption, Integrity, IntegrityStatus, RecordSource, RepairPeer } from './integrity/contracts.js';
export { commonVersion, NEWEST_CLUSTER_VERSION, versionsOf } from './records/cluster-version.js';
export type { EventRecord } from './records/event-record.js';
export { CHECKPOINTS_SINCE } from './records/lease-checkpoints.js';
export type { TokenGrant } from './records/token-grant.js';
export { ReplicatedState } from './replicated-state.js';
export { openDamagedState } from './salvage/damaged-state.js';
export { reassembleState } from './salvage/reassemble.js';
export { type Losses, type Salvaged, salvageState } from './salvage/salvage.js';
export { closeStore, nextTurn } from './store/store-calls.js';
export { LadderTable } from './tables/ladder-table.js';
export { applyChange, copyTables, refuseChange, type Tables } from './tables/tables.js';
