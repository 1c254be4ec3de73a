/** For the simulator, which starts whole servers on virtual time, and for tests of single parts. */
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
export type { MemberPlan } from '../bootstrap/decision.js';
export { planJoin } from '../bootstrap/existing-cluster.js';
export type { StoredIdentity } from '../bootstrap/restart.js';
export {
  isServedByLearner,
  /** @deprecated Use `isServedByLearner`. */
  isServedByLearner as answersAsLearner,
} from '../dispatch/learner-methods.js';
export { clientTargets } from '../forwarding/client-target.js';
export type { Ladder } from '../ladder/ladder.js';
export { Registrar } from '../ladder/standbys/registrar.js';
export { Member } from '../member/member.js';
export type { OpenMember } from '../member/open/open-member.js';
export { PublishLoop } from '../member/tasks/publish-loop.js';
export type { OpenServices } from '../modes/open-services.js';
export type { PeerMode } from '../modes/peer-mode.js';
export type { StandbyMode } from '../modes/standby-mode.js';
export { admit } from '../peers/admission.js';
export { newIncarnation } from '../peers/incarnation.js';
export { acknowledgedTo, IncarnationHistory } from '../peers/incarnation-history.js';
export { PeerAddresses } from '../peers/peer-addresses.js';
export { type MemberRejection, rejectionByPeer, rejectionByState } from '../peers/rejection.js';
export {
  RegistrationSession,
  /** @deprecated Use `RegistrationSession`. */
  RegistrationSession as RegistrationTalk,
  type ReportStream,
} from '../standby/registration-session.js';
export { type Activation, type Link, StandbyLoop, type StandbyMachine } from '../standby/standby-loop.js';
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
} from './released-commands.js';
export { planRestart, planStart } from './released-plans.js';
export { applyChange, knownPeers, openLadder } from './released-signatures.js';
