/** The whole configuration of a server, resolved and checked. No other code reads options, flags or the environment. */

import { ConfigError, type InitialMember } from '@understudy/data-dir';
import type { PolicyBasis, PolicySettings } from '@understudy/membership';
import { definedSettings, faultOfPolicy } from '@understudy/membership/internal';
import type { TlsFiles } from '@understudy/rpc-server';
import { type JwtConfig, parseAuthToken } from './auth-token.js';
import { type AutoCompaction, autoCompaction } from './auto-compaction.js';
import { type BackupConfig, backupConfig, type RestoreSource, restoreSource } from './backup-config.js';
import { type BootstrapConfig, bootstrapFlags, bootstrapPolicy } from './bootstrap-flags.js';
import { type ClusterDirConfig, clusterDirOptions } from './cluster-dir-options.js';
import { clusterSecret } from './cluster-secret.js';
import type { ParsedFlags } from './command-line.js';
import { DEFAULTS, flagSettings, type Warn, withDefaults } from './defaults.js';
import { type DiscoveredHosts, NO_HOSTS } from './discovered-hosts.js';
import { type DiscoveryConfig, discoveryFlags } from './discovery-flags.js';
import { drillOptions } from './drill-options.js';
import { CombinationError } from './flag-errors.js';
import { optionsOfFlags } from './flag-options.js';
import type { FlagSettings } from './flag-settings.js';
import { initialCluster } from './initial-cluster.js';
import { podOptions, type StatefulSetConfig } from './pod-options.js';
import { type ProcessSettings, processSettings } from './process-settings.js';
import { checkRootFlags, initialRootPassword } from './root-password.js';
import type { ServerOptions } from './server-options.js';
import { type SharedValues, sharedValuesOf } from './shared-flags.js';
import { type SrvConfig, srvFlags } from './srv-discovery.js';
import { tlsFiles } from './tls-flags.js';
import { type TracingConfig, tracingFlags } from './tracing.js';
import { type Urls, urlFlags, urlsOf } from './url-flags.js';

/** A server's configuration, with every default applied. `FlagSettings` has the flags that need no parsing. */
export interface Config extends FlagSettings, Urls, ProcessSettings {
  /** The members of a new cluster, with this one; empty if this machine can only join. */
  readonly initialCluster: readonly InitialMember[];
  /** Where the members of a new cluster find each other; null if the flags name them. For a first start only. */
  readonly discovery: DiscoveryConfig | null;
  /** The SRV records that list the machines of the cluster; null without `--discovery-srv`. For a first start only. */
  readonly srv: SrvConfig | null;
  /** Set if the machines behind `join` may bootstrap a cluster among themselves. */
  readonly bootstrap: BootstrapConfig | null;
  /** Set for a pod of a StatefulSet. */
  readonly statefulSet: StatefulSetConfig | null;
  /** Client or peer URLs of the cluster to join; empty without `--join`. */
  readonly join: readonly string[];
  /** The failure zone; empty if not set. */
  readonly zone: string;
  /** The content of `--cluster-secret-file`, with which a machine proves that it may become a member; null if there is none. */
  readonly clusterSecret: Uint8Array | null;
  readonly clusterToken: string;
  /** No flag names another machine or the initial members, so this machine bootstraps a cluster of one. */
  readonly startsAlone: boolean;
  /**
   * Replaces a leader whose regular heartbeats stop before the election timeout. Disabled if the user set the timeout, and
   * in a program that embeds the server, whose own code may block it at any time.
   */
  readonly earlyFailover: boolean;
  readonly catchUpEntries: number;
  readonly quotaBackendBytes: number;
  readonly grpcKeepAliveMinTimeMs: number;
  /** The idle time before a client is pinged; 0 disables pings. */
  readonly grpcKeepAliveIntervalMs: number;
  readonly grpcKeepAliveTimeoutMs: number;
  /** The settings of the membership policy for a cluster that has none yet. */
  readonly policySettings: PolicySettings;
  readonly autoCompaction: AutoCompaction;
  /** Null without `--backup-url`. */
  readonly backup: BackupConfig | null;
  /** Null without `--backup-restore`. */
  readonly restoreSource: RestoreSource | null;
  /** The root user's password, for a cluster that never had users; null if clients are to create it. */
  readonly initialRootPassword: string | null;
  /** Null for simple tokens. */
  readonly jwt: JwtConfig | null;
  /** How long a simple token is valid after its last use. */
  readonly authTokenTtlMs: number;
  readonly watchProgressIntervalMs: number;
  /** How often the leader compares the members' hashes; 0 for never. */
  readonly corruptCheckIntervalMs: number;
  /** How often the leader checks for a new compaction, after which it compares hashes; 0 for never. */
  readonly compactHashCheckIntervalMs: number;
  /** Null if clients are served without TLS. */
  readonly clientTls: TlsFiles | null;
  readonly peerTls: TlsFiles | null;
  readonly hostWhitelist: readonly string[];
  readonly corsOrigins: readonly string[];
  /** Null while tracing is off. */
  readonly tracing: TracingConfig | null;
  /** Set for a copy of an app. Copies settle conflicts between their clusters while they run, and not at their start. */
  readonly embedded?: { readonly autoRecover: boolean } | undefined;
  /** Missing without `--cluster-dir`. */
  readonly clusterDir?: ClusterDirConfig;
  /** The given flags that all machines should share. */
  readonly sharedValues: SharedValues;
}

/**
 * Validates flags and applies their defaults. `hosts` is the result of `discoverHosts`; without it, this machine is
 * `localhost`, and peers are looked up in DNS at startup. Throws ConfigError.
 */
export function resolveConfig(flags: ParsedFlags, terminal: boolean, hosts: DiscoveredHosts = NO_HOSTS): Config {
  const options = optionsOfFlags(flags);
  const config = resolveOptions(options, { terminal, hosts, warn: (text) => flags.warn?.(text) });
  return { ...config, earlyFailover: options.electionTimeoutMs === undefined };
}

interface ResolveContext {
  /** Whether standard error is a terminal. */
  readonly terminal: boolean;
  readonly hosts: DiscoveredHosts;
  readonly warn: Warn;
}

/** Fills in the defaults, and checks the options against each other. `given` has passed `checkOptions`. */
export function resolveOptions(given: ServerOptions, { terminal, hosts, warn }: ResolveContext): Config {
  const { options: withFolder, ...folder } = clusterDirOptions(
    given.drill ? drillOptions(given) : given,
    hosts.ownHost,
  );
  const { statefulSet, options: expanded } = podOptions(withFolder);
  const options = withDefaults(expanded);
  const { name, role, heartbeatIntervalMs, electionTimeoutMs, snapshotCount } = options;
  const { peers: discovered } = hosts;
  if (/[,=]|[^\S ]|^ | $/.test(name)) {
    throw ConfigError.forFlag(
      'name',
      `${JSON.stringify(name)} must have no comma, "=", tab or newline, and no leading or trailing space`,
    );
  }
  if (electionTimeoutMs < 5 * heartbeatIntervalMs) {
    throw new CombinationError(
      'election-timeout',
      ['heartbeat-interval'],
      `${electionTimeoutMs}ms must be at least 5 times --heartbeat-interval, ${heartbeatIntervalMs}ms`,
    );
  }
  const { dataDir, logFormat, logOutputs } = processSettings(options, terminal);
  const urls = urlFlags(options, hosts.ownHost ?? 'localhost');
  const { listenClientUrls, advertiseClientUrls, listenPeerUrls, advertisePeerUrls } = urls;
  const join = discovered.length > 0 ? discovered : (urlsOf(options.join, 'join') ?? []);
  const catchUpEntries = options.snapshotCatchupEntries;
  checkRootFlags(options);
  return {
    ...flagSettings(options),
    ...urls,
    ...folder,
    dataDir,
    join,
    catchUpEntries,
    earlyFailover: false,
    sharedValues: sharedValuesOf(given),
    initialCluster: initialCluster(options, { name, advertisePeerUrls, advertiseClientUrls, join, discovered, role }),
    discovery: discoveryFlags(options, warn),
    srv: srvFlags(options),
    bootstrap: bootstrapFlags(options, advertisePeerUrls),
    statefulSet,
    zone: checkedZone(options.zone ?? ''),
    clusterSecret: clusterSecret(options.clusterSecretFile),
    clusterToken: options.initialClusterToken,
    startsAlone:
      join.length === 0 && (options.initialCluster ?? options.discoveryToken ?? options.discoverySrv) === undefined,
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
    restoreSource: restoreSource(options),
    initialRootPassword: initialRootPassword(options.initialRootPasswordFile),
    jwt: parseAuthToken(options.authToken, warn),
    authTokenTtlMs: options.authTokenTtlSeconds * 1000,
    watchProgressIntervalMs: options.watchProgressNotifyIntervalMs,
    corruptCheckIntervalMs: options.corruptCheckTimeMs,
    compactHashCheckIntervalMs: options.compactHashCheckEnabled ? options.compactHashCheckTimeMs : 0,
    clientTls: tlsFiles({ options, dataDir }, 'client', {
      'listen-client-urls': listenClientUrls,
      'listen-client-http-urls': urls.listenClientHttpUrls,
      'listen-metrics-urls': urls.listenMetricsUrls,
      'advertise-client-urls': options.autoTls ? advertiseClientUrls : [],
    }),
    peerTls: tlsFiles({ options, dataDir }, 'peer', {
      'listen-peer-urls': listenPeerUrls,
      'initial-advertise-peer-urls': advertisePeerUrls,
    }),
    hostWhitelist: options.hostWhitelist ?? [],
    corsOrigins: options.cors ?? [],
    tracing: tracingFlags(options),
    logFormat,
    logOutputs,
  };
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

/**
 * The membership policy is checked with all other options, so that no data directory is created for a wrong one.
 * `basis` has the settings of this server on which the policy's defaults and limits depend.
 */
function checkedPolicy(given: PolicySettings, basis: PolicyBasis): PolicySettings {
  const fault = faultOfPolicy(given, basis);
  if (fault !== null) throw ConfigError.forFlag('policy', fault);
  return definedSettings(given);
}
