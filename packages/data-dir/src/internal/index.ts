/** For Understudy's own packages. It may change in any release. */

export { type CheckedLog, checkLog } from '../check-log.js';
export { peerUrlsInFolder } from '../folder-traces.js';
export { OutvotedState } from '../outvoted-state.js';
export { refuseRunningRestore } from '../restore-place.js';
export { type Inspection, inspectRecovery, recover } from '../survivor.js';
