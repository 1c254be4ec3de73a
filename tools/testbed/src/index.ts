export { answerAsEmpty } from './answer-as-empty.js';
export { cacheFolder } from './cache-folder.js';
export { Authority, type KeyPair, withChain } from './certificates.js';
export { copyLiveDirectory } from './copy-live-directory.js';
export { etcdTools } from './etcd-tools.js';
export { expectEventually, failPendingExpectations } from './expect-eventually.js';
export { expectSafe } from './expect-safe.js';
export { freePorts } from './free-ports.js';
export { ImageDisk, whyNoImages } from './image-disk.js';
export { KubeAccess } from './kube-access.js';
export type { KubeApi } from './kube-api.js';
export { lacks, type Program, reportLack } from './lacks.js';
export { type LinkedMember, Links } from './links.js';
export { Machines, whyNoMachines } from './machines.js';
export { type Block, expectOutput, readBlocks } from './page-blocks.js';
export {
  LAST_RELEASE,
  lacksReleases,
  type Release,
  releasedCtl,
  releasedPackage,
  releasedServer,
  unpackRelease,
} from './releases.js';
export type { Variation } from './same-output.js';
export { MAX_SEED, seededRandom, shuffled, testSeed } from './seed.js';
export { type Exit, ServerProcess } from './server-process.js';
export { type Size, sized } from './size.js';
export { slowness, timed } from './slowness.js';
export {
  type MemberStatus,
  SERVER_BIN,
  type ServerKind,
  TARGET,
  TestCluster,
  type TestClusterOptions,
  type TestMember,
} from './test-cluster.js';
export { waitUntil } from './wait-until.js';
