export { type DataDirectory, type ForcedCluster, ownerOfArchive } from '@understudy/cluster/internal/directory';
export { Ballast, DiskFullError, explainDiskFull } from './ballast.js';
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
export { inspectSurvivor, recoverSurvivor, type Survivor } from './survivor.js';
