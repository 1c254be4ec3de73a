/** For Understudy's own packages. It may change in any release. */

export { readText, renameDurably, writeDurably } from '../durable-file.js';
export { finishTree } from '../sync.js';
export { readVersioned, versionedCodec, withVersion } from '../versioned-json.js';
