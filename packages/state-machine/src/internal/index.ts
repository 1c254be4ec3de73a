/** For Understudy's own packages. It may change in any release. */
export { readAppliedEntry } from '../salvage/applied-entry.js';
