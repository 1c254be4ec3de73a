// The parts from which Understudy's server is built. They are not for users, and may change in any release.

export { decideByList, decideRole, remainStandby } from '../bootstrap/decide.js';
export {
  ASK,
  type Ask,
  type BootstrapOptions,
  type Decision,
  type DiskState,
  type DiskWithoutLog,
  type MemberPlan,
  type ProbeResult,
  type StandbyPlan,
  type StartPlan,
  type StartRefusal,
  type Wait,
  waitFor,
} from '../bootstrap/decision.js';
export {
  followCluster,
  joinOrStandBy,
  ownEntries,
  planJoin,
  refuseIfTwoClusters,
} from '../bootstrap/existing-cluster.js';
export { listDigest, machinesAt, planBootstrap, waitForAll, waitForBootstrapBy } from '../bootstrap/new-cluster.js';
export { hasLog, probeMachines, readDiskState } from '../bootstrap/probe.js';
export { type AskMembers, planRestart, type StoredIdentity } from '../bootstrap/restart.js';
export { hasPeers, openOrRepairLog, refetchLog } from '../directory/damage.js';
export {
  type DataDirectory,
  dataDirectoryOf,
  finishReplacement,
  formerMemberIds,
  hasMemberData,
  isUnused,
  listArchives,
  makeDirectory,
  namesIn,
  ownerOfArchive,
  partsOf,
  setMemberAside,
} from '../directory/data-directory.js';
export type { ForcedCluster } from '../directory/force-new-cluster.js';
export {
  type KnownMembers,
  KnownMembersFile,
  knownMembers,
  readKnownMembers,
  writeKnownMembers,
} from '../directory/known-members.js';
export { matchLogAndState } from '../directory/log-and-state.js';
export { batchesAfter } from '../directory/log-batches.js';
export { recoverMember, rehearseRecovery } from '../directory/recover-member.js';
export { readRecoveredClusters } from '../directory/recovered-clusters.js';
export { createMember } from '../directory/replace-member.js';
export {
  clearStandbyInfo,
  newStandbyInfo,
  readStandbyInfo,
  type StandbyInfo,
  writeStandbyInfo,
} from '../directory/standby-info.js';
export { lockStandby } from '../directory/standby-lock.js';
export { relationTo, whyUnexpected } from '../identity/compare.js';
export { reportsToFollow } from '../identity/followed-cluster.js';
export { type Identity, identityIn } from '../identity/identity.js';
export {
  asInitialDirectories,
  type InitialDirectories,
  initialDirectoriesIn,
} from '../identity/initial-directories.js';
export { type KeptData, SetAsideData } from '../identity/set-aside-data.js';
export { type Check, SurveyLoop } from '../identity/survey-loop.js';
export { type Automation, startAutomation } from '../ladder/automation.js';
export { roleOf } from '../ladder/cluster-view.js';
export { CurrentPolicy } from '../ladder/current-policy.js';
export type { LoggedDecision, PlanStats } from '../ladder/decision-log.js';
export { Departures } from '../ladder/departures.js';
export { type ExecutorDeps, LadderExecutor } from '../ladder/executor.js';
export { followOwnMark } from '../ladder/leave-mark.js';
export { MemberCommands, RefusedChange } from '../ladder/member-commands.js';
export { type NewMember, operatorChange } from '../ladder/operator-change.js';
export { plannedChange } from '../ladder/planned-change.js';
export { type ReplicaSet, replicasOf } from '../ladder/replica-set.js';
export type { MachineHost, MemberHost } from '../machine/host.js';
export { type LeaveAnswer, MemberMode, MemberRejectedError, type MemberStart } from '../machine/member-mode.js';
export type { ClusterChange, ModeEnd } from '../machine/mode.js';
export { type Machine, runMachine } from '../machine/run-machine.js';
export type { StandbyMode } from '../machine/standby-mode.js';
export { DiskProbe } from '../member/health/disk-probe.js';
export { ownFault } from '../member/health/faults.js';
export { OwnHealth, type WatchedStorage } from '../member/health/own-health.js';
export { peerFaults, unconnectedVoters } from '../member/health/peer-faults.js';
export type { IdentityStatus } from '../member/identity/conflict-reports.js';
export { OwnAddress } from '../member/identity/own-address.js';
export { StartCheck } from '../member/identity/start-check.js';
export { Leadership } from '../member/leadership.js';
export type { Dials, IdentityOptions, LocalMachine } from '../member/local-machine.js';
export type { LocalMember, TimeLimit } from '../member/local-member.js';
export { closeLog, createLog, type OpenedLog, resumeLog } from '../member/member-log.js';
export { nameById, namedMember, nameOf } from '../member/member-name.js';
export { PublishLoop, publishMember } from '../member/publish-loop.js';
export { type ClusterMember, memberReport } from '../member/start-member.js';
export type { Tasks } from '../member/tasks.js';
export { type Destination, destinationsOf, dialTo } from '../net/addresses.js';
export type { Dial } from '../net/dial.js';
export { fetchAnswer } from '../net/fetch-json.js';
export { canonicalUrl, hostOf, isWildcard, sameUrls, withHost } from '../net/urls.js';
export { admit } from '../peers/admission.js';
export { bareReport, type ClusterMemory, memoryInHeaders, standbyMemory } from '../peers/cluster-memory.js';
export { type Answer, askCluster, findCluster, MEMBERS_PATH, reportsIn, survey } from '../peers/discovery.js';
export { fetchFrom } from '../peers/fetch-from.js';
export { newIncarnation } from '../peers/incarnation.js';
export { acknowledgedTo, IncarnationHistory } from '../peers/incarnation-history.js';
export { knownPeers } from '../peers/known-peers.js';
export { PeerAddresses } from '../peers/peer-addresses.js';
export { type EndpointMember, PeerEndpoint } from '../peers/peer-endpoint.js';
export { type MemberRejection, Rejections, rejectionByPeer, rejectionByState } from '../peers/rejection.js';
export { MAX_LISTED_SECRETS } from '../peers/secret-proof.js';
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
export { bootstrapClusterId, bootstrapMemberId, formatId, parseId, randomId } from '../records/member-id.js';
export {
  encodeMemberRecord,
  type Incarnation,
  type MemberPromotion,
  type MemberRecord,
  type MemberTriggers,
  type MemberVersions,
  newerIncarnation,
  newMemberRecord,
  type ProtocolRange,
} from '../records/member-record.js';
export { type ClusterReport, isLearner, type MemberView } from '../records/member-view.js';
export type {
  ForgetStandbys,
  RegisterStandbys,
  ReleaseStandby,
  ReserveStandby,
  StandbyCommand,
  StandbyRecord,
  StandbyReportRecord,
} from '../records/standby-record.js';
export { Registrar } from '../registry/registrar.js';
export type { StandbyRegistry } from '../registry/standby-registry.js';
export { startReplicaOn } from '../replica/start-replica.js';
export type { Advice } from '../runtime/advice.js';
export { ClusterError, DirectoryError } from '../runtime/errors.js';
export { repeat, repeatWithTime, type TickSource } from '../runtime/repeat.js';
export { searchCluster } from '../standby/cluster-search.js';
export type { Find, Link, StandbyMachine } from '../standby/contracts.js';
export { watchVoter } from '../standby/leader-watch.js';
export { type ConnectToMember, linkToLeader } from '../standby/registration-link.js';
export { RegistrationSession } from '../standby/registration-session.js';
export type { ReportStream } from '../standby/report-exchange.js';
export { type Activation, StandbyLoop } from '../standby/standby-loop.js';
export {
  type AutomaticRemoval,
  AutomationTable,
  LADDER_PREFIX,
  type LadderOutcome,
  ladderRow,
  ladderRowContent,
} from '../tables/automation-table.js';
export { applyChange, refuseChange, TABLE_KEYS, tableOf } from '../tables/conf-changes.js';
export { hasLeft, type KnownMembership } from '../tables/has-left.js';
export { clusterReport, protocolOf } from '../tables/member-state.js';
export { MemberTable } from '../tables/member-table.js';
export { type StandbyOutcome, StandbyTable } from '../tables/standby-table.js';
export {
  type PublishOutcome,
  type TableCommand,
  type TableCommandName,
  type TableOutcome,
  type TableRequest,
  tableCommands,
} from '../tables/table-commands.js';
