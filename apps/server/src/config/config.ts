/** The whole configuration of a server, resolved and checked. No other code reads options, flags or the environment. */
import { resolve } from 'node:path';
import { ConfigError, type InitialMember } from '@understudy/data-dir';
import type { PolicySettings } from '@understudy/membership';
import type { TlsFiles } from '@understudy/rpc-server';
import { type JwtConfig, parseAuthToken } from './auth-token.js';
import { type BackupConfig, backupConfig } from './backup-config.js';
import { type BootstrapConfig, bootstrapFlags, bootstrapPolicy } from './bootstrap-flags.js';
import { clusterSecret } from './cluster-secret.js';
import type { ParsedFlags } from './command-line.js';
import { DEFAULTS, type FilledOptions, type Warn } from './defaults.js';
import { type DiscoveredHosts, NO_HOSTS } from './discovered-hosts.js';
import { type DiscoveryConfig, discoveryFlags } from './discovery-flags.js';
import { optionsOfFlags } from './flag-options.js';
import { autoCompaction } from './history-flags.js';
import { initialCluster } from './initial-cluster.js';
import { logFlags } from './log-flags.js';
import { podOptions, type StatefulSetConfig } from './pod-options.js';
import { checkedPolicy } from './policy-flags.js';
import { initialRootPassword } from './root-password.js';
import type { ServerOptions } from './server-options.js';
import { type SrvConfig, srvFlags } from './srv-discovery.js';
import { tlsFiles } from './tls-flags.js';
import { type TracingConfig, tracingFlags } from './tracing.js';
import { urlFlags, urlsOf } from './url-flags.js';

export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'fatal' | 'silent';

export type AutoCompaction =
  | { readonly mode: 'off' }
  | { readonly mode: 'periodic'; readonly retentionMs: number }
  | { readonly mode: 'revision'; readonly retentionRevisions: number };

export type MachineRole = 'any' | 'standby-only';

/** Programs may make one themselves, so what is optional here has the default of its flag. */
export interface Config {
  readonly name: string;
  /** Absolute. */
  readonly dataDir: string;
  readonly listenClientUrls: readonly string[];
  readonly advertiseClientUrls: readonly string[];
  readonly listenPeerUrls: readonly string[];
  readonly advertisePeerUrls: readonly string[];
  readonly listenMetricsUrls: readonly string[];
  /** More URLs for clients, which are not published to the cluster. */
  readonly listenClientHttpUrls?: readonly string[];
  /** No flag has asked for those, so the start goes on if their port is taken. */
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
  /** Empty if not set. */
  readonly zone: string;
  readonly onRemoval: 'standby' | 'exit';
  /** A stop begins by handing over the vote, for at most `leaveTimeoutMs`. */
  readonly leaveOnStop?: boolean;
  readonly leaveTimeoutMs?: number;
  readonly standbyMode: 'auto' | 'redirect' | 'forward';
  /** With it, a machine proves that it may become a member while users are on; null if there is none. */
  readonly clusterSecret?: Uint8Array | null;
  readonly clusterToken: string;
  /** True if the token was set: then a data directory with another token is refused. */
  readonly clusterTokenGiven: boolean;
  readonly heartbeatIntervalMs: number;
  /** >= 5 heartbeat intervals. */
  readonly electionTimeoutMs: number;
  /**
   * A leader that has been punctual is replaced before the election timeout. Not if a user has chosen the timeout, and
   * not in a program that embeds the server, whose own code may block it at any time.
   */
  readonly earlyFailover?: boolean;
  readonly snapshotCount: number;
  readonly catchUpEntries: number;
  readonly quotaBackendBytes: number;
  readonly maxRequestBytes: number;
  readonly maxTxnOps: number;
  /** Per connection. */
  readonly maxConcurrentStreams: number;
  readonly grpcKeepAliveMinTimeMs: number;
  /** 0: silent clients are not pinged. */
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
  readonly strictReconfigCheck: boolean;
  /** The cluster does not raise its version beyond this while this process is a member. */
  readonly maxClusterVersion?: number;
  /** How long all members must have run a release before this member, as the leader, raises the version to it. */
  readonly clusterVersionDelayMs?: number;
  /** 0: it follows the quota. */
  readonly maxLogBytes?: number;
  /** 0 for no ballast. */
  readonly ballastBytes: number;
  readonly forceNewCluster: boolean;
  readonly walParanoid: boolean;
  /** The engine of a new log. A data directory keeps the one that it has. */
  readonly walEngine?: 'segments' | 'level';
  /** Of the user root, for a cluster that never had users; null if clients are to create it. */
  readonly initialRootPassword?: string | null;
  /** Null for simple tokens. */
  readonly jwt: JwtConfig | null;
  /** How long a simple token is valid after its last use. */
  readonly authTokenTtlMs: number;
  /** The cost of hashing new passwords; each step doubles the time. */
  readonly bcryptCost?: number;
  readonly watchProgressIntervalMs: number;
  readonly initialCorruptCheck: boolean;
  /** 0 for never. */
  readonly corruptCheckIntervalMs: number;
  /** How often the leader looks whether there was a compaction, to compare the members then; 0 for never. */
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
  readonly logLevel: LogLevel;
  readonly logFormat: 'json' | 'pretty';
  /** `stderr`, `stdout`, or absolute paths of files. */
  readonly logOutputs?: readonly string[];
}

export const CLUSTER_VERSION_DELAY_MS = DEFAULTS.clusterVersionDelayMs;

/** `hosts` is the result of `discoverHosts`; without it, this machine is `localhost`, and the start looks for peers in DNS. */
export function resolveConfig(flags: ParsedFlags, terminal: boolean, hosts: DiscoveredHosts = NO_HOSTS): Config {
  const options = optionsOfFlags(flags);
  const config = resolveOptions(options, { terminal, hosts, warn: (text) => flags.warn?.(text) });
  return options.electionTimeoutMs === undefined ? { ...config, earlyFailover: true } : config;
}

interface ResolveContext {
  /** Whether standard error is a terminal. */
  readonly terminal: boolean;
  readonly hosts: DiscoveredHosts;
  readonly warn: Warn;
}

/** Fills in the defaults, and checks the options against each other. `given` has passed `checkOptions`. */
export function resolveOptions(given: ServerOptions, { terminal, hosts, warn }: ResolveContext): Config {
  const { statefulSet, options: ofPod } = podOptions(given);
  const options: FilledOptions = { ...DEFAULTS, ...ofPod };
  const { name, role, heartbeatIntervalMs, electionTimeoutMs, snapshotCount } = options;
  const { peers: discovered } = hosts;
  if (/[,=]|[^\S ]|^ | $/.test(name)) {
    throw ConfigError.forFlag(
      'name',
      `${JSON.stringify(name)} must have no comma, "=", tab or line end, and no space at its ends`,
    );
  }
  if (electionTimeoutMs < 5 * heartbeatIntervalMs) {
    throw ConfigError.forFlag(
      'election-timeout',
      `${electionTimeoutMs}ms must be at least 5 times --heartbeat-interval, ${heartbeatIntervalMs}ms`,
    );
  }
  const dataDir = resolve(options.dataDir ?? `${name}.understudy`);
  const urls = urlFlags(options, hosts.ownHost ?? 'localhost');
  const { listenClientUrls, advertiseClientUrls, listenPeerUrls, advertisePeerUrls } = urls;
  const join = discovered.length > 0 ? discovered : (urlsOf(options.join, 'join') ?? []);
  const catchUpEntries = options.snapshotCatchupEntries;
  return {
    ...{ name, dataDir, ...urls, join, role, heartbeatIntervalMs, electionTimeoutMs, snapshotCount, catchUpEntries },
    ...pick(options, ['initialClusterState', 'onRemoval', 'standbyMode', 'newMember', 'strictReconfigCheck']),
    ...pick(options, ['learnerSource', 'learnerBytesPerSecond', 'maxStalenessMs', 'forceNewCluster']),
    ...pick(options, ['maxRequestBytes', 'maxTxnOps', 'maxConcurrentStreams', 'bcryptCost', 'metrics']),
    ...pick(options, ['maxLogBytes', 'ballastBytes', 'walEngine', 'walParanoid', 'initialCorruptCheck']),
    ...pick(options, ['maxClusterVersion', 'clusterVersionDelayMs', 'leaveOnStop', 'leaveTimeoutMs']),
    initialCluster: initialCluster(options, { name, advertisePeerUrls, advertiseClientUrls, join, discovered, role }),
    discovery: discoveryFlags(options, warn),
    srv: srvFlags(options),
    bootstrap: bootstrapFlags(options, advertisePeerUrls),
    statefulSet,
    zone: checkedZone(options.zone ?? ''),
    clusterSecret: clusterSecret(options.clusterSecretFile),
    clusterToken: options.initialClusterToken,
    clusterTokenGiven: given.initialClusterToken !== undefined,
    quotaBackendBytes: quotaOf(options.quotaBackendBytes),
    grpcKeepAliveMinTimeMs: options.grpcKeepaliveMinTimeMs,
    grpcKeepAliveIntervalMs: options.grpcKeepaliveIntervalMs,
    grpcKeepAliveTimeoutMs: options.grpcKeepaliveTimeoutMs,
    policySettings: {
      ...bootstrapPolicy(options),
      ...checkedPolicy(options.policy ?? {}, { snapshotCount, catchUpEntries }),
    },
    autoCompaction: autoCompaction(options),
    backup: backupConfig(options, warn),
    initialRootPassword: initialRootPassword(options.initialRootPasswordFile),
    jwt: parseAuthToken(options.authToken, warn),
    authTokenTtlMs: options.authTokenTtlSeconds * 1000,
    watchProgressIntervalMs: options.watchProgressNotifyIntervalMs,
    scrubIntervalMs: options.scrubIntervalMs,
    corruptCheckIntervalMs: options.corruptCheckTimeMs,
    compactHashCheckIntervalMs: options.compactHashCheckEnabled ? options.compactHashCheckTimeMs : 0,
    clientTls: tlsFiles({ options, dataDir, warn }, 'client', {
      'listen-client-urls': listenClientUrls,
      'listen-client-http-urls': urls.listenClientHttpUrls,
      'listen-metrics-urls': urls.listenMetricsUrls,
      'advertise-client-urls': options.autoTls ? advertiseClientUrls : [],
    }),
    peerTls: tlsFiles({ options, dataDir, warn }, 'peer', {
      'listen-peer-urls': listenPeerUrls,
      'initial-advertise-peer-urls': advertisePeerUrls,
    }),
    hostWhitelist: options.hostWhitelist ?? [],
    corsOrigins: options.cors ?? [],
    stopDelayMs: options.stopDelayMs ?? 0,
    console: options.console,
    tracing: tracingFlags(options),
    ...logFlags(options, terminal),
  };
}

function pick<T, K extends keyof T>(from: T, keys: readonly K[]): Pick<T, K> {
  return Object.fromEntries(keys.map((key) => [key, from[key]])) as Pick<T, K>;
}

/** As in etcd, a negative value means no quota, and 0 the default. */
function quotaOf(bytes: number): number {
  return bytes < 0 ? Number.MAX_SAFE_INTEGER : bytes || DEFAULTS.quotaBackendBytes;
}

const MAX_ZONE_CHARACTERS = 100;

function checkedZone(text: string): string {
  if (text.length > MAX_ZONE_CHARACTERS || /\s/.test(text)) {
    throw ConfigError.forFlag(
      'zone',
      `"${text.slice(0, 40)}" must have no space, and at most ${MAX_ZONE_CHARACTERS} characters`,
    );
  }
  return text;
}
