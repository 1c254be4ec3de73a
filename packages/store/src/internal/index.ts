/** For Understudy's own packages. It may change in any release. */

export { joinCrc32c } from '../crc32c.js';
export { readText, renameDurably, writeDurably } from '../durable-file.js';
export { writeParts } from '../log-file.js';
export { reusedMemory } from '../reused-memory.js';
export { finishTree } from '../sync.js';
export { readVersioned, versionedCodec, withVersion } from '../versioned-json.js';
