// Code that Understudy's own packages share. It is not a public API, and may change in any release.
// Browsers load it too, so it imports only types from `node:*`.
export { parseHexId, withJsonIds } from '../wire/ids.js';
export { binaryBytes, parseSize, quotaUsage } from './byte-sizes.js';
export {
  type ClusterHealth,
  clusterHealth,
  hasExpiredCertificate,
  type ProblemGroup,
  problemGroups,
  reportedProblems,
  sizeSentence,
} from './cluster-health.js';
export {
  CONDITIONS,
  type Condition,
  type ConditionCode,
  type GatedCalls,
  listConditions,
  type Probe,
  type ReadyCheck,
} from './conditions.js';
export { countEncodedElements } from './count-elements.js';
export { FairQueue } from './fair-queue.js';
export { GrpcChannel, grpcFrame, grpcHeaders } from './grpc-channel.js';
export { type GrpcEnd, type GrpcListener, readGrpcResponse } from './grpc-response.js';
export { type GrpcStream, unavailable } from './grpc-stream.js';
export { logIn } from './log-in.js';
export { hasSlowDisk, heaviestClients, performanceOf, REPORT_FRESH_MS } from './member-performance.js';
export { MEMORY_REFUSAL } from './memory-refusal.js';
export { prefixOfRange } from './prefix-of-range.js';
export { type RawField, readFields } from './read-fields.js';
export {
  chargeAhead,
  forSlice,
  type Requester,
  reserveTurn,
  runFirstStep,
  runInBackground,
  runStep,
  runTask,
  type Task,
} from './scheduler.js';
export { securityLine } from './security-line.js';
export { whyUnexpanded } from './unexpanded-path.js';
