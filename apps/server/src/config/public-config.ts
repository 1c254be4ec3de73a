/** The type that the package exports as `Config`. A new flag needs no field here; a new field must be optional. */
import type { InitialMember } from '@understudy/data-dir';
import type { PolicySettings } from '@understudy/membership';
import type { TlsFiles } from '@understudy/rpc-server';
import type { JwtConfig } from './auth-token.js';
import type { AutoCompaction } from './auto-compaction.js';
import type { BackupConfig, RestoreSource } from './backup-config.js';
import type { BootstrapConfig } from './bootstrap-flags.js';
import type { DiscoveryConfig } from './discovery-flags.js';
import type { StatefulSetConfig } from './pod-options.js';
import type { SrvConfig } from './srv-discovery.js';
import type { TracingConfig } from './tracing.js';

export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'fatal' | 'silent';

export type MachineRole = 'any' | 'standby-only';

/** A server's configuration, from `resolveConfig` or built by hand. An omitted field has its flag's default. */
export interface PublicConfig {
  readonly name: string;
  /** The absolute path of the data directory. */
  readonly dataDir: string;
  readonly listenClientUrls: readonly string[];
  readonly advertiseClientUrls: readonly string[];
  readonly listenPeerUrls: readonly string[];
  readonly advertisePeerUrls: readonly string[];
  readonly listenMetricsUrls: readonly string[];
  /** More URLs for clients, which are not published to the cluster. */
  readonly listenClientHttpUrls?: readonly string[];
  /** True if `listenClientHttpUrls` is a default; startup then continues if the port is in use. */
  readonly clientHttpUrlsImplied?: boolean;
  /** The members of a new cluster, with this one; empty if this machine can only join. */
  readonly initialCluster: readonly InitialMember[];
  /** Where the members of a new cluster find each other; null if the flags name them. For a first start only. */
  readonly discovery?: DiscoveryConfig | null;
  /** The SRV records that list the machines of the cluster; null without `--discovery-srv`. For a first start only. */
  readonly srv?: SrvConfig | null;
  /** Set if the machines behind `join` may bootstrap a cluster among themselves. */
  readonly bootstrap?: BootstrapConfig | null;
  /** Set for a pod of a StatefulSet. */
  readonly statefulSet?: StatefulSetConfig | null;
  readonly initialClusterState: 'new' | 'existing';
  /** Client or peer URLs of the cluster to join; empty without `--join`. */
  readonly join: readonly string[];
  /** What a machine with `--join` may become. */
  readonly role: MachineRole;
  /** The failure zone; empty if not set. */
  readonly zone: string;
  readonly onRemoval: 'standby' | 'exit';
  /** A stop begins by handing over the vote, for at most `leaveTimeoutMs`. */
  readonly leaveOnStop?: boolean;
  readonly leaveTimeoutMs?: number;
  readonly standbyMode: 'auto' | 'redirect' | 'forward';
  /** The content of `--cluster-secret-file`, with which a machine proves that it may become a member; null if there is none. */
  readonly clusterSecret?: Uint8Array | null;
  readonly clusterToken: string;
  /** True if the token was set: then a data directory with another token is refused. */
  readonly clusterTokenGiven: boolean;
  readonly heartbeatIntervalMs: number;
  /** The timeout is at least 5 heartbeat intervals. */
  readonly electionTimeoutMs: number;
  /**
   * Replaces a leader whose regular heartbeats stop before the election timeout. Disabled if the user set the timeout, and
   * in a program that embeds the server, whose own code may block it at any time.
   */
  readonly earlyFailover?: boolean;
  readonly snapshotCount: number;
  readonly catchUpEntries: number;
  readonly quotaBackendBytes: number;
  readonly maxRequestBytes: number;
  readonly maxTxnOps: number;
  /** The limit applies per connection. */
  readonly maxConcurrentStreams: number;
  readonly grpcKeepAliveMinTimeMs: number;
  /** The idle time before a client is pinged; 0 disables pings. */
  readonly grpcKeepAliveIntervalMs: number;
  readonly grpcKeepAliveTimeoutMs: number;
  /** The settings of the membership policy for a cluster that has none yet. */
  readonly policySettings: PolicySettings;
  /** What `member add` creates for a future voter: a learner that is promoted once in sync, or a voter at once. */
  readonly newMember: 'join' | 'voter';
  /** Who sends snapshots to learners while this member leads: a voter that is in sync, if any, or itself. */
  readonly learnerSource: 'leader' | 'voter';
  readonly learnerBytesPerSecond: number;
  /** The maximum age of data that a learner or reader serves from its own state, in milliseconds; 0 for any. */
  readonly maxStalenessMs: number;
  readonly autoCompaction: AutoCompaction;
  /** Null without `--backup-url`. */
  readonly backup?: BackupConfig | null;
  /** Null without `--backup-restore`. Default: as `backup` says. */
  readonly restoreSource?: RestoreSource | null;
  readonly strictReconfigCheck: boolean;
  /** The cluster does not raise its version beyond this while this process is a member. */
  readonly maxClusterVersion?: number;
  /** How long all members must have run a release before this member, as the leader, raises the version to it. */
  readonly clusterVersionDelayMs?: number;
  /** The log size that triggers a compaction; 0 derives it from the quota. */
  readonly maxLogBytes?: number;
  /** The disk space reserved for a restart on a full disk; 0 for none. */
  readonly ballastBytes: number;
  readonly forceNewCluster: boolean;
  readonly walParanoid: boolean;
  /** The engine of a new log. A data directory keeps the one that it has. */
  readonly walEngine?: 'segments' | 'level';
  /** The root user's password, for a cluster that never had users; null if clients are to create it. */
  readonly initialRootPassword?: string | null;
  /** Null for simple tokens. */
  readonly jwt: JwtConfig | null;
  /** How long a simple token is valid after its last use. */
  readonly authTokenTtlMs: number;
  /** The cost of hashing new passwords; each step doubles the time. */
  readonly bcryptCost?: number;
  readonly watchProgressIntervalMs: number;
  readonly initialCorruptCheck: boolean;
  /** How often the leader compares the members' hashes; 0 for never. */
  readonly corruptCheckIntervalMs: number;
  /** How often the leader checks for a new compaction, after which it compares hashes; 0 for never. */
  readonly compactHashCheckIntervalMs?: number;
  /** How often all records on disk are verified; 0 for never. */
  readonly scrubIntervalMs?: number;
  /** Null if clients are served without TLS. */
  readonly clientTls: TlsFiles | null;
  readonly peerTls: TlsFiles | null;
  readonly hostWhitelist: readonly string[];
  readonly corsOrigins: readonly string[];
  readonly console?: boolean;
  /** How long a stop waits before it begins; default 0. */
  readonly stopDelayMs?: number;
  readonly metrics?: 'basic' | 'extensive';
  /** Null while tracing is off. */
  readonly tracing?: TracingConfig | null;
  /** A call that takes longer is logged as slow; default 300. */
  readonly warningUnaryRequestDurationMs?: number;
  /** A read of keys that takes longer is logged as slow too; default 100. */
  readonly warningApplyDurationMs?: number;
  readonly logLevel: LogLevel;
  readonly logFormat: 'json' | 'pretty';
  /** `stderr`, `stdout`, or absolute paths of files. */
  readonly logOutputs?: readonly string[];
}
