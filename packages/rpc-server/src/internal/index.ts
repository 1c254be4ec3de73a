/** For the other packages of Understudy. Any release may change these names. */

export { IDENTITY_HEADER, IDENTITY_PATH } from '../http/forwarded.js';
export { resetConnection } from '../proxy/member-socket.js';
export { certificateMaker } from '../tls/certificate-maker.js';
export { type Expiry, expiryState } from '../tls/expiry.js';
export { RefusalLog } from '../tls/refusal-log.js';
