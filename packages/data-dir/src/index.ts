export {
  type DataDirectory,
  dataDirectoryOf,
  type ForcedCluster,
  type KnownMembers,
  ownerOfArchive,
  readKnownMembers,
} from '@understudy/cluster/internal/directory';
export { canonicalUrl, sameUrls } from '@understudy/cluster/internal/peers';
export {
  clearStandbyInfo,
  formerMemberIds,
  KnownMembersFile,
  knownMembers,
  newStandbyInfo,
  readRecoveredClusters,
  type StandbyInfo,
  setMemberAside,
  writeKnownMembers,
  writeStandbyInfo,
} from '@understudy/cluster/internal/released';
export { Ballast, DiskFullError, explainDiskFull } from './ballast.js';
export {
  archiveMember,
  isUnused,
  lockStandby,
  makeDirectory,
  openDataDirectory,
  readStandbyInfo,
} from './compat/released-directory.js';
export { ConfigError } from './config-error.js';
export { findStoppedMember, refuseEtcdDirectory } from './data-directory.js';
export {
  clusterFromFlags,
  DEFAULT_CLUSTER_TOKEN,
  type InitialMember,
  namedMembers,
  refuseOtherPlace,
} from './initial-cluster.js';
export { openExistingLog } from './open-log.js';
export { openState } from './open-state.js';
export { type ExtraUrls, parseUrls } from './peer-urls.js';
export { restoreFounder } from './restore-founder.js';
export { checkRestore, type RestoredMember, type RestoreOptions, restoreSnapshot } from './restore-snapshot.js';
export { inspectSalvage, inspectSurvivor, recoverSurvivor, type Survivor, salvageSurvivor } from './survivor.js';
