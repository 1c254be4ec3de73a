/** For Understudy's own packages. It may change in any release. */
export { isProposal, proposalView } from '../wire/proposal-header.js';
