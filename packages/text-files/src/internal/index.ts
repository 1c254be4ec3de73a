/** For Understudy's own packages. It may change in any release. */

export { decodeBytes, StreamDecoder } from '../decode-bytes.js';
