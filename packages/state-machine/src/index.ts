export { clusterReport } from './cluster-report.js';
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
export { readText, renameDurably, writeDurably } from './database/durable-file.js';
export { type FirstState, type Inheritance, restoreState } from './database/restore-state.js';
export { StateDirectory } from './database/state-directory.js';
export type { Corruption, Integrity, IntegrityStatus, RecordSource, RepairPeer } from './integrity/contracts.js';
export { commonVersion, NEWEST_CLUSTER_VERSION, versionsOf } from './records/cluster-version.js';
export {
  type ConfChangeContext,
  decodeConfChangeContext,
  encodeConfChangeContext,
} from './records/conf-change-context.js';
export type { EventRecord } from './records/event-record.js';
export { encodeLadderCommand, type LeaveMark, type SetPolicy, type Silence } from './records/ladder-requests.js';
export { CHECKPOINTS_SINCE } from './records/lease-checkpoints.js';
export { bootstrapClusterId, bootstrapMemberId, formatId, randomId } from './records/member-id.js';
export {
  encodeMemberRecord,
  type Incarnation,
  type MemberPromotion,
  type MemberRecord,
  type MemberTriggers,
  newerIncarnation,
  newMemberRecord,
} from './records/member-record.js';
export { type ClusterReport, isLearner, type MemberView } from './records/member-view.js';
export type {
  StandbyCommand,
  StandbyRecord,
  StandbyReportRecord,
} from './records/standby-record.js';
export type { TokenGrant } from './records/token-grant.js';
export { ReplicatedState } from './replicated-state.js';
export { openDamagedState } from './salvage/damaged-state.js';
export { reassembleState } from './salvage/reassemble.js';
export { type Losses, type Salvaged, salvageState } from './salvage/salvage.js';
export { closeStore, nextTurn } from './store/store-calls.js';
export { applyChange, copyTables, refuseChange, type Tables } from './tables/conf-changes.js';
export { hasLeft, type KnownMembership } from './tables/has-left.js';
export { type LadderOutcome, LadderTable } from './tables/ladder-table.js';
export { MemberTable } from './tables/member-table.js';
export { type StandbyOutcome, StandbyTable } from './tables/standby-table.js';
