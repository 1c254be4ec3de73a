/** For the simulator, which starts whole servers on virtual time, and for tests of single parts. */

export type { MemberPlan, StoredIdentity } from '@understudy/cluster/internal';
export {
  type Activation,
  acknowledgedTo,
  admit,
  IncarnationHistory,
  type Link,
  type MemberRejection,
  newIncarnation,
  PeerAddresses,
  PublishLoop,
  planJoin,
  Registrar,
  RegistrationSession,
  /** @deprecated Use `RegistrationSession`. */
  RegistrationSession as RegistrationTalk,
  type ReportStream,
  rejectionByPeer,
  rejectionByState,
  StandbyLoop,
  type StandbyMachine,
} from '@understudy/cluster/internal';
export { newStandbyInfo, type StandbyInfo } from '@understudy/data-dir';
export {
  type ClusterReport,
  clusterReport,
  encodeCommand,
  encodeConfChangeContext,
  encodeLadderCommand,
  formatId,
  hasLeft,
  LadderTable,
  type MemberRecord,
  MemberTable,
  newMemberRecord,
  refuseChange,
  StandbyTable,
  type Tables,
} from '@understudy/state-machine';
export { WsTransport } from '@understudy/transport-ws';
export { bootstrapFromBackup } from '../bootstrap/sources/backup.js';
export {
  isServedByLearner,
  /** @deprecated Use `isServedByLearner`. */
  isServedByLearner as answersAsLearner,
} from '../dispatch/learner-methods.js';
export { clientTargets } from '../forwarding/client-target.js';
export type { Ladder } from '../ladder/ladder.js';
export { Member } from '../member/member.js';
export type { OpenMember } from '../member/open/open-member.js';
export type { OpenServices } from '../modes/open-services.js';
export type { PeerMode } from '../modes/peer-mode.js';
export type { StandbyMode } from '../modes/standby-mode.js';
export {
  standbyFromConfig,
  /** @deprecated Use `standbyFromConfig`. */
  standbyFromConfig as machineOf,
} from '../standby/standby-machine.js';
export {
  LadderMetrics,
  /** @deprecated Use `LadderMetrics`. */
  LadderMetrics as LadderFigures,
} from '../telemetry/ladder-metrics.js';
export {
  applyLadder,
  applyPublication,
  applyRegister,
  CommandKind,
  commandKind,
  commandRequest,
} from './compat/released-commands.js';
export { planRestart, planStart } from './compat/released-plans.js';
export { applyChange, knownPeers, openLadder } from './compat/released-signatures.js';
