/** For Understudy's own packages. It may change in any release. */

export { listTimelines } from '../archive/archive.js';
export { keyIdOf } from '../format/keys.js';
export {
  compareSurvivor,
  knownBackups,
  notCompared,
  type SurvivorComparison,
  type SurvivorPosition,
} from '../making/compare-survivor.js';
export { NEXT_TIMELINE } from '../making/ledger.js';
export { findSeedUse, isSamePlace, recordSeedUse } from '../making/seed.js';
export { type ConfirmedBackup, readPutsAfter, readStateAt } from '../restore/own-history.js';
