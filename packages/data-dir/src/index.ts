export { Ballast, DiskFullError, explainDiskFull } from './ballast.js';
export { ConfigError } from './config-error.js';
export {
  archiveMember,
  type DataDirectory,
  dataDirectoryOf,
  findStoppedMember,
  formerMemberIds,
  isUnused,
  makeDirectory,
  openDataDirectory,
  ownerOfArchive,
  refuseEtcdDirectory,
  setMemberAside,
} from './data-directory.js';
export type { ForcedCluster } from './force-new-cluster.js';
export {
  clusterFromFlags,
  DEFAULT_CLUSTER_TOKEN,
  type InitialMember,
  namedMembers,
  refuseOtherPlace,
  sameUrls,
} from './initial-cluster.js';
export {
  type KnownMembers,
  KnownMembersFile,
  knownMembers,
  readKnownMembers,
  writeKnownMembers,
} from './known-members.js';
export { openExistingLog } from './open-log.js';
export { openState } from './open-state.js';
export { canonicalUrl, type ExtraUrls, parseUrls } from './peer-urls.js';
export { readRecoveredClusters } from './recovered-clusters.js';
export { restoreFounder } from './restore-founder.js';
export { checkRestore, type RestoredMember, type RestoreOptions, restoreSnapshot } from './restore-snapshot.js';
export {
  clearStandbyInfo,
  newStandbyInfo,
  readStandbyInfo,
  type StandbyInfo,
  writeStandbyInfo,
} from './standby-info.js';
export { lockStandby } from './standby-lock.js';
export { inspectSalvage, inspectSurvivor, recoverSurvivor, type Survivor, salvageSurvivor } from './survivor.js';
