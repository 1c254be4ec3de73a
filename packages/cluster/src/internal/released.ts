/** Names that only the released exports of other packages need. Add none. */

export type { StartPlan } from '../bootstrap/decision.js';
export { type AskMembers, planRestart, type StoredIdentity } from '../bootstrap/restart.js';
export { formerMemberIds, setMemberAside } from '../directory/data-directory.js';
export { KnownMembersFile, knownMembers, writeKnownMembers } from '../directory/known-members.js';
export { readRecoveredClusters } from '../directory/recovered-clusters.js';
export { clearStandbyInfo, newStandbyInfo, type StandbyInfo, writeStandbyInfo } from '../directory/standby-info.js';
export { lockStandby } from '../directory/standby-lock.js';
export { startAutomation } from '../ladder/automation.js';
export { CurrentPolicy } from '../ladder/current-policy.js';
export { PublishLoop } from '../member/publish-loop.js';
export { admit } from '../peers/admission.js';
export { newIncarnation } from '../peers/incarnation.js';
export { acknowledgedTo, IncarnationHistory } from '../peers/incarnation-history.js';
export { knownPeers } from '../peers/known-peers.js';
export { PeerAddresses } from '../peers/peer-addresses.js';
export { type MemberRejection, rejectionByPeer, rejectionByState } from '../peers/rejection.js';
export {
  type ConfChangeContext,
  decodeConfChangeContext,
  encodeConfChangeContext,
} from '../records/conf-change-context.js';
export {
  encodeLadderCommand,
  type LeaveMark,
  type RaiseVersion,
  type SetDrain,
  type SetLeave,
  type SetPolicy,
  type SetSilences,
  type Silence,
} from '../records/ladder-requests.js';
export {
  encodeMemberRecord,
  type Incarnation,
  type MemberPromotion,
  type MemberTriggers,
  newerIncarnation,
} from '../records/member-record.js';
export type {
  ForgetStandbys,
  RegisterStandbys,
  ReleaseStandby,
  ReserveStandby,
  StandbyCommand,
  StandbyReportRecord,
} from '../records/standby-record.js';
export type { StandbyRegistry } from '../registry/standby-registry.js';
export type { Link } from '../standby/contracts.js';
export { watchVoter } from '../standby/leader-watch.js';
export { linkToLeader } from '../standby/registration-link.js';
export { RegistrationSession } from '../standby/registration-session.js';
export type { ReportStream } from '../standby/report-exchange.js';
export type { Activation } from '../standby/standby-loop.js';
export type { KnownMembership } from '../tables/has-left.js';
export type { StandbyOutcome } from '../tables/standby-table.js';
export type { PublishOutcome } from '../tables/table-commands.js';
