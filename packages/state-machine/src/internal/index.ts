/** For Understudy's own packages. It may change in any release. */
export { INDEXED_RECORDS } from '../database/index-maintenance.js';
export { RESTORED_VERSION } from '../database/snapshot-file-decoder.js';
export { coalesced } from '../integrity/coalesced.js';
export { readAppliedEntry } from '../salvage/applied-entry.js';
