/** The whole configuration of a server, resolved and checked. No other code reads options, flags or the environment. */

import { ConfigError } from '@understudy/data-dir';
import type { PolicyBasis, PolicySettings } from '@understudy/membership';
import { definedSettings, faultOfPolicy } from '@understudy/membership/internal';
import { parseAuthToken } from './auth-token.js';
import { autoCompaction } from './auto-compaction.js';
import { backupConfig, restoreSource } from './backup-config.js';
import { bootstrapFlags, bootstrapPolicy } from './bootstrap-flags.js';
import { type ClusterDirConfig, clusterDirOptions } from './cluster-dir-options.js';
import { clusterSecret } from './cluster-secret.js';
import type { ParsedFlags } from './command-line.js';
import { DEFAULTS, flagSettings, type Warn, withDefaults } from './defaults.js';
import { type DiscoveredHosts, NO_HOSTS } from './discovered-hosts.js';
import { discoveryFlags } from './discovery-flags.js';
import { CombinationError } from './flag-errors.js';
import { optionsOfFlags } from './flag-options.js';
import type { FlagSettings } from './flag-settings.js';
import { initialCluster } from './initial-cluster.js';
import { podOptions } from './pod-options.js';
import { processSettings } from './process-settings.js';
import type { PublicConfig } from './public-config.js';
import { checkRootFlags, initialRootPassword } from './root-password.js';
import type { ServerOptions } from './server-options.js';
import { type SharedValues, sharedValuesOf } from './shared-flags.js';
import { srvFlags } from './srv-discovery.js';
import { tlsFiles } from './tls-flags.js';
import { tracingFlags } from './tracing.js';
import { urlFlags, urlsOf } from './url-flags.js';

/** The configuration inside the server. Every default is already applied. */
export interface Config extends Required<PublicConfig>, FlagSettings {
  /** Set for a copy of an app. Copies settle conflicts between their clusters while they run, and not at their start. */
  readonly embedded?: { readonly autoRecover: boolean } | undefined;
  /** Missing without `--cluster-dir`. */
  readonly clusterDir?: ClusterDirConfig;
  /** Missing in a configuration that a program has built by hand. */
  readonly sharedValues?: SharedValues;
  /** The URLs to listen on that no flag has named. Likewise missing. */
  readonly defaultUrls?: readonly string[];
}

/** Fills in what a program's configuration omits. It is called where one enters the package. */
export function completeConfig(given: PublicConfig): Config {
  return {
    ...given,
    ...flagSettings(given),
    listenClientHttpUrls: given.listenClientHttpUrls ?? [],
    clientHttpUrlsImplied: given.clientHttpUrlsImplied ?? false,
    discovery: given.discovery ?? null,
    srv: given.srv ?? null,
    bootstrap: given.bootstrap ?? null,
    statefulSet: given.statefulSet ?? null,
    clusterSecret: given.clusterSecret ?? null,
    earlyFailover: given.earlyFailover ?? false,
    backup: given.backup ?? null,
    restoreSource: given.restoreSource ?? null,
    initialRootPassword: given.initialRootPassword ?? null,
    compactHashCheckIntervalMs: given.compactHashCheckIntervalMs ?? 0,
    tracing: given.tracing ?? null,
    logOutputs: given.logOutputs ?? DEFAULTS.logOutputs,
  };
}

/**
 * Validates flags and applies their defaults. `hosts` is the result of `discoverHosts`; without it, this machine is
 * `localhost`, and peers are looked up in DNS at startup. Throws ConfigError.
 */
export function resolveConfig(flags: ParsedFlags, terminal: boolean, hosts: DiscoveredHosts = NO_HOSTS): PublicConfig {
  return resolveFlags(flags, terminal, hosts);
}

/** `resolveConfig` with the internal type. */
export function resolveFlags(flags: ParsedFlags, terminal: boolean, hosts: DiscoveredHosts = NO_HOSTS): Config {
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
  const { options: withFolder, ...folder } = clusterDirOptions(given, hosts.ownHost);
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
    restoreSource: restoreSource(options),
    initialRootPassword: initialRootPassword(options.initialRootPasswordFile),
    jwt: parseAuthToken(options.authToken, warn),
    authTokenTtlMs: options.authTokenTtlSeconds * 1000,
    watchProgressIntervalMs: options.watchProgressNotifyIntervalMs,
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
