export type { ForcedCluster } from '@understudy/cluster/internal';
export {
  canonicalUrl,
  clearStandbyInfo,
  type DataDirectory,
  dataDirectoryOf,
  formerMemberIds,
  type KnownMembers,
  KnownMembersFile,
  knownMembers,
  newStandbyInfo,
  ownerOfArchive,
  readKnownMembers,
  readRecoveredClusters,
  type StandbyInfo,
  sameUrls,
  setMemberAside,
  writeKnownMembers,
  writeStandbyInfo,
} from '@understudy/cluster/internal';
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
