/** How a machine's release is found out. */

/** Only the servers of this release do not publish theirs. */
export const FIRST_RELEASE = '0.1.0';

/** A machine that forwards /version adds this header with its own release, since the rest of the answer is a member's. */
export const FORWARDER_RELEASE_HEADER = 'understudy-forwarder-release';
