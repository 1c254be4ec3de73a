/** The default of each option, and so of each flag. An option that is not here has none, or follows from others. */
import { DEFAULT_CLUSTER_TOKEN } from '@understudy/data-dir';
import { NEWEST_CLUSTER_VERSION } from '@understudy/state-machine';
import type { ServerOptions } from './server-options.js';

export const CLIENT_PORT = 2379;
export const PEER_PORT = 2380;

const MIB = 1024 ** 2;

export const DEFAULTS = {
  name: 'default',
  metrics: 'basic',
  logLevel: 'info',
  logOutputs: ['stderr'],

  initialClusterState: 'new',
  initialClusterToken: DEFAULT_CLUSTER_TOKEN,
  statefulset: false,
  statefulsetVoters: 3,
  statefulsetAccountDir: '/var/run/secrets/kubernetes.io/serviceaccount',
  discoveryRequestTimeoutMs: 5000,
  discoveryInsecureTransport: true,
  discoveryInsecureSkipTlsVerify: false,
  forceNewCluster: false,

  role: 'any',
  onRemoval: 'standby',
  leaveOnStop: false,
  leaveTimeoutMs: 30_000,
  standbyMode: 'auto',
  newMember: 'join',
  learnerSource: 'voter',
  learnerBytesPerSecond: 256 * MIB,
  maxStalenessMs: 0,
  strictReconfigCheck: true,

  heartbeatIntervalMs: 100,
  electionTimeoutMs: 1000,
  snapshotCount: 10_000,
  snapshotCatchupEntries: 5000,
  maxLogBytes: 0,
  quotaBackendBytes: 2048 * MIB,
  autoCompactionMode: 'periodic',
  autoCompactionRetention: '0',
  ballastBytes: 16 * MIB,
  walEngine: 'segments',
  walParanoid: false,
  scrubIntervalMs: 24 * 3_600_000,
  initialCorruptCheck: false,
  corruptCheckTimeMs: 0,
  compactHashCheckEnabled: false,
  compactHashCheckTimeMs: 60_000,

  backupIntervalMs: 10_000,
  backupFullIntervalMs: 12 * 3_600_000,
  backupRetentionMs: 168 * 3_600_000,
  backupRestore: 'never',

  clusterVersionDelayMs: 3_600_000,
  maxClusterVersion: NEWEST_CLUSTER_VERSION,

  maxRequestBytes: 1.5 * MIB,
  maxTxnOps: 128,
  maxConcurrentStreams: 10_000,
  grpcKeepaliveMinTimeMs: 5000,
  grpcKeepaliveIntervalMs: 7_200_000,
  grpcKeepaliveTimeoutMs: 20_000,
  watchProgressNotifyIntervalMs: 600_000,
  console: true,

  clientCertAuth: false,
  autoTls: false,
  peerClientCertAuth: false,
  peerAutoTls: false,
  selfSignedCertValidityYears: 1,
  tlsMinVersion: 'TLS1.2',
  tlsMaxVersion: 'TLS1.3',
  authToken: 'simple',
  authTokenTtlSeconds: 300,
  bcryptCost: 10,

  enableDistributedTracing: false,
  distributedTracingAddress: 'localhost:4317',
  distributedTracingServiceName: 'etcd',
  distributedTracingSamplingRate: 0,
} as const satisfies ServerOptions;

export type FilledOptions = ServerOptions & Required<Pick<ServerOptions, keyof typeof DEFAULTS>>;

/** Reports a value that is not used as it was given, with the reason. */
export type Warn = (text: string) => void;
