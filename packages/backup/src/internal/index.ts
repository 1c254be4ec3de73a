/** For Understudy's own packages. It may change in any release. */
export { NEXT_TIMELINE } from '../making/ledger.js';
