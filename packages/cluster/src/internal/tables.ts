/** Ids, records, and the replicated tables that a host stores beside its own data. */

export {
  commonVersion,
  DEFAULT_VERSION_DELAY_MS,
  NEWEST_CLUSTER_VERSION,
  type PublishedCode,
  versionsOf,
} from '../records/cluster-version.js';
export { encodeConfChangeContext } from '../records/conf-change-context.js';
export type { RaiseVersion, SetDrain, SetLeave, SetPolicy, SetSilences } from '../records/ladder-requests.js';
export { bootstrapClusterId, bootstrapMemberId, formatId, parseId, randomId } from '../records/member-id.js';
export {
  type MemberRecord,
  newMemberRecord,
} from '../records/member-record.js';
export { type ClusterReport, isLearner, type MemberView } from '../records/member-view.js';
export type {
  ForgetStandbys,
  RegisterStandbys,
  ReleaseStandby,
  ReserveStandby,
  StandbyRecord,
} from '../records/standby-record.js';
export {
  AutomationTable,
  LADDER_PREFIX,
  type LadderOutcome,
  ladderRow,
  ladderRowContent,
} from '../tables/automation-table.js';
export { applyChange, refuseChange, TABLE_KEYS, tableOf } from '../tables/conf-changes.js';
export { hasLeft } from '../tables/has-left.js';
export { clusterReport } from '../tables/member-state.js';
export { MemberTable } from '../tables/member-table.js';
export type { StandbyOutcome } from '../tables/standby-table.js';
export { StandbyTable } from '../tables/standby-table.js';
export type { PublishOutcome } from '../tables/table-commands.js';
export {
  type TableCommand,
  type TableCommandName,
  type TableOutcome,
  type TableRequest,
  tableCommands,
} from '../tables/table-commands.js';
