/** The rules from which a host builds its decision for an empty directory. */

export { decideByList, decideRole, remainStandby } from '../bootstrap/decide.js';
export {
  ASK,
  type BootstrapOptions,
  type Decision,
  type DiskState,
  type DiskWithoutLog,
  type MemberPlan,
  type ProbeResult,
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
export { machinesAt, planAlone, planBootstrap, waitForAll, waitForBootstrapBy } from '../bootstrap/new-cluster.js';
export { probeMachines } from '../bootstrap/probe.js';
export { planRestart, type StoredIdentity } from '../bootstrap/restart.js';
export { findFirstRelease } from '../member/first-release-check.js';
