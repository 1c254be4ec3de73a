/** A data directory: its layout, the repair of its log, and recovery. */

export { hasPeers, openOrRepairLog, reconcileLog } from '../directory/damage.js';
export {
  type DataDirectory,
  dataDirectoryOf,
  finishReplacement,
  hasMemberData,
  isUnused,
  listArchives,
  makeDirectory,
  namesIn,
  ownerOfArchive,
  partsOf,
} from '../directory/data-directory.js';
export type { ForcedCluster } from '../directory/force-new-cluster.js';
export { type KnownMembers, readKnownMembers } from '../directory/known-members.js';
export { batchesAfter } from '../directory/log-batches.js';
export { recordRestore } from '../directory/origin-files.js';
export { recoverMember, rehearseRecovery } from '../directory/recover-member.js';
export { createMember } from '../directory/replace-member.js';
export { readStandbyInfo } from '../directory/standby-info.js';
export { readAddresses } from '../identity/address-file.js';
export type { KeptData } from '../identity/set-aside-data.js';
export { DirectoryError } from '../runtime/errors.js';
