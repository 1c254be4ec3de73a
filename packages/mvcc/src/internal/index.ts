/** For Understudy's own packages. It may change in any release. */
export { keyValueOf } from '../records/version-record.js';
export { encodeVersion, packVersions } from '../snapshot/pack-snapshot.js';
export { damaged as damagedSnapshot } from '../snapshot/record-verifier.js';
export { type ParsedSnapshot, SnapshotParser } from '../snapshot/snapshot-parser.js';
export { surveyVersions } from '../snapshot/survey-versions.js';
export { unpackVersions } from '../snapshot/unpack-snapshot.js';
