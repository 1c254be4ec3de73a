export { Autopilot, type AutopilotOptions } from './autopilot/autopilot.js';
export type { AutopilotDeps, AutopilotNode } from './autopilot/contracts.js';
export { type AddRequest, checkAddMember } from './commands/add-check.js';
export { checkDrain, checkDrainCancel } from './commands/drain-check.js';
export { checkLeave } from './commands/leave-check.js';
export { checkRemoveMember } from './commands/remove-check.js';
export { checkReplace, checkReplaceByStandby, type ReplaceRequest } from './commands/replace-check.js';
export { checkRollout, type RolloutQuestion } from './commands/rollout-check.js';
export { checkUpdate } from './commands/update-check.js';
export { type Problem, problemOf, rankProblems } from './diagnosis/problem.js';
export { type RecoveryCandidate, recoveryAdvice } from './diagnosis/recovery-advice.js';
export { redundancyProblems } from './diagnosis/redundancy.js';
export type { VerdictReason } from './fitness/reason.js';
export { type Verdict, verdictOf } from './fitness/verdict.js';
export {
  type Action,
  type ActivateAction,
  type AlarmAction,
  type ConfigAction,
  changesConfig,
  type FixSizeAction,
  type ForgetAction,
  type PromoteAction,
  type ReleaseAction,
  type RemovalCause,
  type RemoveAction,
  type ReserveAction,
  type SwapAction,
  type TransferAction,
} from './planner/action.js';
export type { Hold, HoldReason } from './planner/hold.js';
export { type Plan, plan } from './planner/plan.js';
export { takesPlaceOf } from './planner/situation.js';
export { nextCandidates } from './planner/standby-choice.js';
export { formatDuration, parseDuration, parseLongDuration } from './policy/duration.js';
export {
  DEFAULT_POLICY_BASIS,
  type Policy,
  type PolicyBasis,
  type PolicyResult,
  type PolicySettings,
  resolvePolicy,
} from './policy/policy.js';
export {
  formatPolicySettings,
  formatTriggers,
  type PolicySettingsResult,
  parsePolicySettings,
  parseTriggers,
  policySettingNames,
} from './policy/policy-settings.js';
export { estimateCatchUpMs } from './rules/catch-up-estimate.js';
export type { CheckOptions, CheckResult, RefusalReason } from './rules/member-check.js';
export { checkPromote } from './rules/promote-check.js';
export { connectedGroup, quorumSize, slack } from './rules/quorum.js';
export { standbyCheckIntervalMs } from './rules/standby-check.js';
export { failureTolerance, zoneTolerance } from './rules/tolerance.js';
export { checkTransfer, pickTransferTarget, type TransferTarget } from './rules/transfer-target.js';
export type { AlarmKind, RaisedAlarm } from './view/alarm.js';
export {
  type ClusterView,
  type Leaving,
  MEMBER_DEFAULTS,
  MemberRole,
  type MemberView,
  type Origin,
  type PastRemoval,
  type PromoteTriggers,
  type PromotionKind,
  type ProtocolRange,
  type ReplicationState,
  type SnapshotProgress,
  shortenLabels,
} from './view/cluster-view.js';
export { describeFault, type MemberFault } from './view/fault.js';
export { type Inspection, type MachineProfile, machineProfile } from './view/inspection.js';
export {
  type CatchUpStart,
  type MemberHealth,
  type MemberObservation,
  type TrackContext,
  trackMember,
} from './view/member-health.js';
export type { Replicas } from './view/replicas.js';
export type { Reservation, StandbyPurpose, StandbyView } from './view/standby-view.js';
export { isTrackNews, restoreTrack, saveTrack, type TrackRecord } from './view/track-record.js';
