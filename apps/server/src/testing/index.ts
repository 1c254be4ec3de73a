/** For the simulator, which starts whole servers on virtual time, and for tests of single parts. */

export { type MemberPlan, planJoin } from '@understudy/cluster/internal/bootstrap';
export { Registrar } from '@understudy/cluster/internal/ladder';
export { StandbyLoop, type StandbyMachine } from '@understudy/cluster/internal/machine';
export {
  type Activation,
  acknowledgedTo,
  admit,
  encodeConfChangeContext,
  encodeLadderCommand,
  IncarnationHistory,
  type Link,
  type MemberRejection,
  newIncarnation,
  newStandbyInfo,
  PeerAddresses,
  PublishLoop,
  RegistrationSession,
  /** @deprecated Use `RegistrationSession`. */
  RegistrationSession as RegistrationTalk,
  type ReportStream,
  rejectionByPeer,
  rejectionByState,
  type StandbyInfo,
  type StoredIdentity,
} from '@understudy/cluster/internal/released';
export {
  type ClusterReport,
  clusterReport,
  formatId,
  hasLeft,
  type MemberRecord,
  MemberTable,
  newMemberRecord,
  StandbyTable,
} from '@understudy/cluster/internal/tables';
export { encodeCommand, LadderTable, refuseChange, type Tables } from '@understudy/state-machine';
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
