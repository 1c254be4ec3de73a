// Generated from flags/ by `npm run generate`. Do not edit.

/** The options that are copied to `Config` unchanged. `ServerOptions` documents them. */
export interface FlagSettings {
  readonly name: string;
  readonly stopDelayMs: number;
  readonly metrics: 'basic' | 'extensive';
  readonly logLevel: 'debug' | 'info' | 'warn' | 'error' | 'fatal' | 'silent';
  readonly warningUnaryRequestDurationMs: number;
  readonly warningApplyDurationMs: number;
  readonly drill: boolean;
  readonly initialClusterState: 'new' | 'existing';
  readonly awaitMigration: boolean;
  readonly forceNewCluster: boolean;
  readonly role: 'any' | 'standby-only';
  readonly onRemoval: 'standby' | 'exit';
  readonly leaveOnStop: boolean;
  readonly leaveTimeoutMs: number;
  readonly standbyMode: 'auto' | 'redirect' | 'forward';
  readonly newMember: 'join' | 'voter';
  readonly learnerSource: 'leader' | 'voter';
  readonly learnerBytesPerSecond: number;
  readonly maxStalenessMs: number;
  readonly strictReconfigCheck: boolean;
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
  readonly snapshotCount: number;
  readonly maxLogBytes: number;
  readonly ballastBytes: number;
  readonly walEngine: 'segments' | 'level';
  readonly walParanoid: boolean;
  readonly scrubIntervalMs: number;
  readonly hashCheckIntervalMs: number;
  readonly initialCorruptCheck: boolean;
  readonly clusterVersionDelayMs: number;
  readonly maxClusterVersion: number;
  readonly maxRequestBytes: number;
  readonly maxTxnOps: number;
  readonly maxConcurrentStreams: number;
  readonly console: boolean;
  readonly requireAuth: boolean;
  readonly resetRootPassword: boolean;
  readonly bcryptCost: number;
}

/** The options that have a fixed default. */
export type DefaultedOption =
  | 'name'
  | 'stopDelayMs'
  | 'metrics'
  | 'logLevel'
  | 'logOutputs'
  | 'warningUnaryRequestDurationMs'
  | 'warningApplyDurationMs'
  | 'drill'
  | 'certLifetimeMs'
  | 'initialClusterState'
  | 'initialClusterToken'
  | 'awaitMigration'
  | 'statefulset'
  | 'statefulsetVoters'
  | 'statefulsetAccountDir'
  | 'discoveryRequestTimeoutMs'
  | 'discoveryInsecureTransport'
  | 'discoveryInsecureSkipTlsVerify'
  | 'forceNewCluster'
  | 'role'
  | 'onRemoval'
  | 'leaveOnStop'
  | 'leaveTimeoutMs'
  | 'standbyMode'
  | 'newMember'
  | 'learnerSource'
  | 'learnerBytesPerSecond'
  | 'maxStalenessMs'
  | 'strictReconfigCheck'
  | 'heartbeatIntervalMs'
  | 'electionTimeoutMs'
  | 'snapshotCount'
  | 'snapshotCatchupEntries'
  | 'maxLogBytes'
  | 'quotaBackendBytes'
  | 'autoCompactionMode'
  | 'autoCompactionRetention'
  | 'ballastBytes'
  | 'walEngine'
  | 'walParanoid'
  | 'scrubIntervalMs'
  | 'hashCheckIntervalMs'
  | 'initialCorruptCheck'
  | 'corruptCheckTimeMs'
  | 'compactHashCheckEnabled'
  | 'compactHashCheckTimeMs'
  | 'backupIntervalMs'
  | 'backupFullIntervalMs'
  | 'backupRetentionMs'
  | 'backupRestore'
  | 'clusterVersionDelayMs'
  | 'maxClusterVersion'
  | 'maxRequestBytes'
  | 'maxTxnOps'
  | 'maxConcurrentStreams'
  | 'grpcKeepaliveMinTimeMs'
  | 'grpcKeepaliveIntervalMs'
  | 'grpcKeepaliveTimeoutMs'
  | 'watchProgressNotifyIntervalMs'
  | 'console'
  | 'clientCertAuth'
  | 'autoTls'
  | 'peerClientCertAuth'
  | 'peerAutoTls'
  | 'selfSignedCertValidityYears'
  | 'tlsMinVersion'
  | 'tlsMaxVersion'
  | 'requireAuth'
  | 'resetRootPassword'
  | 'authToken'
  | 'authTokenTtlSeconds'
  | 'bcryptCost'
  | 'enableDistributedTracing'
  | 'distributedTracingAddress'
  | 'distributedTracingServiceName'
  | 'distributedTracingSamplingRate';
