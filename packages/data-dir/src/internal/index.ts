/** For Understudy's own packages. It may change in any release. */
export { inspectRecovery, recover } from '../survivor.js';
