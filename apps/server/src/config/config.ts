/** The whole configuration of a server, resolved and checked. No other code reads flags or the environment. */
import { resolve } from 'node:path';
import { ConfigError, DEFAULT_CLUSTER_TOKEN, type InitialMember } from '@understudy/data-dir';
import type { PolicySettings } from '@understudy/membership';
import type { TlsFiles } from '@understudy/rpc-server';
import { NEWEST_CLUSTER_VERSION } from '@understudy/state-machine';
import { type JwtConfig, parseAuthToken } from './auth-token.js';
import { clusterSecret } from './cluster-secret.js';
import type { ParsedFlags } from './command-line.js';
import { type DiscoveredHosts, NO_HOSTS } from './discovered-hosts.js';
import { type DiscoveryConfig, discoveryFlags } from './discovery-flags.js';
import { parseFeatureGates } from './feature-gates.js';
import { durationOf, inRange, listOf, oneOf } from './flag-values.js';
import { autoCompaction, corruptCheckInterval } from './history-flags.js';
import { initialCluster } from './initial-cluster.js';
import { logFlags } from './log-flags.js';
import { policyOfFlags } from './policy-flags.js';
import { type SrvConfig, srvFlags } from './srv-discovery.js';
import { tlsFiles } from './tls-flags.js';
import { urlFlags, urlsOf } from './url-flags.js';

export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'fatal' | 'silent';

export type AutoCompaction =
  | { readonly mode: 'off' }
  | { readonly mode: 'periodic'; readonly retentionMs: number }
  | { readonly mode: 'revision'; readonly retentionRevisions: number };

export type MachineRole = 'any' | 'standby-only';
export type StandbyMode = 'auto' | 'redirect' | 'forward';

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
  readonly initialClusterState: 'new' | 'existing';
  /** Client or peer URLs of the cluster to join; empty without `--join`. */
  readonly join: readonly string[];
  /** What a machine with `--join` may become. */
  readonly role: MachineRole;
  /** Empty if not set. */
  readonly zone: string;
  readonly onRemoval: 'standby' | 'exit';
  readonly standbyMode: StandbyMode;
  /** With it, a machine proves that it may become a member while users are on; null if there is none. */
  readonly clusterSecret?: Uint8Array | null;
  readonly clusterToken: string;
  /** True if the token was set: then a data directory with another token is refused. */
  readonly clusterTokenGiven: boolean;
  readonly heartbeatIntervalMs: number;
  /** >= 5 heartbeat intervals. */
  readonly electionTimeoutMs: number;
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
  /** Null if clients are served without TLS. */
  readonly clientTls: TlsFiles | null;
  readonly peerTls: TlsFiles | null;
  readonly hostWhitelist: readonly string[];
  readonly corsOrigins: readonly string[];
  readonly metrics?: 'basic' | 'extensive';
  readonly logLevel: LogLevel;
  readonly logFormat: 'json' | 'pretty';
  /** `stderr`, `stdout`, or absolute paths of files. */
  readonly logOutputs?: readonly string[];
}

/** The longest delay of a timer. */
const MAX_DURATION_MS = 2 ** 31 - 1;
/** With its envelope and the entries before it, a request must fit into one message between members. */
const MAX_REQUEST_BYTES = 10 * 1024 ** 2;
const DEFAULT_QUOTA_BYTES = 2 * 1024 ** 3;
export const CLUSTER_VERSION_DELAY_MS = 3_600_000;

/** `hosts` is the result of `discoverHosts`; without it, this machine is `localhost`, and the start looks for peers in DNS. */
export function resolveConfig(flags: ParsedFlags, terminal: boolean, hosts: DiscoveredHosts = NO_HOSTS): Config {
  const { peers: discovered } = hosts;
  const host = hosts.ownHost ?? 'localhost';
  const name = flags.text('name') ?? 'default';
  if (name === '' || /[,=]|[^\S ]|^ | $/.test(name)) {
    throw new ConfigError(
      `--name: ${JSON.stringify(name)} must have no comma, "=", tab or line end, and no space at its ends`,
    );
  }
  const dataDir = resolve(flags.text('data-dir') ?? `${name}.understudy`);
  const urls = urlFlags(flags, host);
  const { listenClientUrls, advertiseClientUrls, listenPeerUrls, advertisePeerUrls } = urls;
  const join = discovered.length > 0 ? discovered : urlsOf(flags, 'join', []);
  const role = oneOf(flags, 'role', ['any', 'standby-only'], 'any') as MachineRole;
  const heartbeatIntervalMs = inRange(flags, 'heartbeat-interval', 100, 1, 10_000);
  const electionTimeoutMs = inRange(flags, 'election-timeout', 1000, 50, 50_000);
  if (electionTimeoutMs < 5 * heartbeatIntervalMs) {
    throw new ConfigError(
      `--election-timeout: ${electionTimeoutMs}ms must be at least 5 times --heartbeat-interval, ${heartbeatIntervalMs}ms`,
    );
  }
  const snapshotCount = inRange(flags, 'snapshot-count', 10_000, 1, 10_000_000);
  const gates = parseFeatureGates(flags.text('feature-gates') ?? '');
  const catchUpEntries = inRange(flags, 'snapshot-catchup-entries', 5000, 1, 10_000_000);
  return {
    name,
    dataDir,
    ...urls,
    initialCluster: initialCluster(flags, { name, advertisePeerUrls, advertiseClientUrls, join, discovered, role }),
    discovery: discoveryFlags(flags),
    srv: srvFlags(flags),
    initialClusterState: oneOf(flags, 'initial-cluster-state', ['new', 'existing'], 'new') as 'new' | 'existing',
    join,
    role,
    zone: zone(flags),
    onRemoval: oneOf(flags, 'on-removal', ['standby', 'exit'], 'standby') as 'standby' | 'exit',
    standbyMode: oneOf(flags, 'standby-mode', ['auto', 'redirect', 'forward'], 'auto') as StandbyMode,
    clusterSecret: clusterSecret(flags),
    clusterToken: flags.text('initial-cluster-token') ?? DEFAULT_CLUSTER_TOKEN,
    clusterTokenGiven: flags.text('initial-cluster-token') !== undefined,
    heartbeatIntervalMs,
    electionTimeoutMs,
    snapshotCount,
    catchUpEntries,
    quotaBackendBytes: quotaOf(flags.count('quota-backend-bytes') ?? 0),
    maxRequestBytes: inRange(flags, 'max-request-bytes', 1_572_864, 1024, MAX_REQUEST_BYTES),
    maxTxnOps: inRange(flags, 'max-txn-ops', 128, 0, Number.MAX_SAFE_INTEGER),
    maxConcurrentStreams: inRange(flags, 'max-concurrent-streams', 10_000, 1, 2 ** 32 - 1),
    grpcKeepAliveMinTimeMs: inRange(flags, 'grpc-keepalive-min-time', 5000, 0, MAX_DURATION_MS),
    grpcKeepAliveIntervalMs: inRange(flags, 'grpc-keepalive-interval', 7_200_000, 0, MAX_DURATION_MS),
    grpcKeepAliveTimeoutMs: inRange(flags, 'grpc-keepalive-timeout', 20_000, 0, MAX_DURATION_MS),
    policySettings: policyOfFlags(flags, { snapshotCount, catchUpEntries }),
    maxStalenessMs: inRange(flags, 'max-staleness', 0, 0, 3_600_000),
    learnerSource: oneOf(flags, 'learner-source', ['leader', 'voter'], 'voter') as 'leader' | 'voter',
    learnerBytesPerSecond: inRange(flags, 'learner-bytes-per-second', 256 * 1024 * 1024, 64 * 1024, 2 ** 40),
    newMember: oneOf(flags, 'new-member', ['join', 'voter'], 'join') as 'join' | 'voter',
    autoCompaction: autoCompaction(flags),
    strictReconfigCheck: flags.boolean('strict-reconfig-check') ?? true,
    maxClusterVersion: inRange(flags, 'max-cluster-version', NEWEST_CLUSTER_VERSION, 1, NEWEST_CLUSTER_VERSION),
    clusterVersionDelayMs: flags.count('cluster-version-delay') ?? CLUSTER_VERSION_DELAY_MS,
    maxLogBytes: flags.count('max-log-bytes') ? inRange(flags, 'max-log-bytes', 0, 1024 * 1024, 2 ** 40) : 0,
    ballastBytes: flags.count('ballast-bytes') ?? 16 * 1024 * 1024,
    forceNewCluster: flags.boolean('force-new-cluster') ?? false,
    walParanoid: flags.boolean('wal-paranoid') ?? false,
    walEngine: oneOf(flags, 'wal-engine', ['segments', 'level'], 'segments') as 'segments' | 'level',
    jwt: parseAuthToken(flags.text('auth-token') ?? 'simple', flags.warn),
    authTokenTtlMs: inRange(flags, 'auth-token-ttl', 300, 1, 10_000_000) * 1000,
    bcryptCost: inRange(flags, 'bcrypt-cost', 10, 4, 20),
    watchProgressIntervalMs: durationOf(flags, 'watch-progress-notify-interval', 10 * 60 * 1000, 100),
    initialCorruptCheck: gates.initialCorruptCheck || (flags.boolean('initial-corrupt-check') ?? false),
    corruptCheckIntervalMs: corruptCheckInterval(flags),
    compactHashCheckIntervalMs:
      gates.compactHashCheck || flags.boolean('compact-hash-check-enabled') === true
        ? durationOf(flags, 'compact-hash-check-time', 60_000, 100)
        : 0,
    clientTls: tlsFiles(flags, 'client', dataDir, {
      'listen-client-urls': listenClientUrls,
      'listen-client-http-urls': urls.listenClientHttpUrls,
      'listen-metrics-urls': urls.listenMetricsUrls,
      'advertise-client-urls': flags.boolean('auto-tls') === true ? advertiseClientUrls : [],
    }),
    peerTls: tlsFiles(flags, 'peer', dataDir, {
      'listen-peer-urls': listenPeerUrls,
      'initial-advertise-peer-urls': advertisePeerUrls,
    }),
    hostWhitelist: listOf(flags.text('host-whitelist')),
    corsOrigins: listOf(flags.text('cors')),
    metrics: oneOf(flags, 'metrics', ['basic', 'extensive'], 'basic') as 'basic' | 'extensive',
    ...logFlags(flags, terminal),
  };
}

/** As in etcd, a negative value means no quota, and 0 the default. */
function quotaOf(bytes: number): number {
  return bytes < 0 ? Number.MAX_SAFE_INTEGER : bytes || DEFAULT_QUOTA_BYTES;
}

const MAX_ZONE_CHARACTERS = 100;

function zone(flags: ParsedFlags): string {
  const text = flags.text('zone') ?? '';
  if (text.length > MAX_ZONE_CHARACTERS || /\s/.test(text)) {
    throw new ConfigError(
      `--zone: "${text.slice(0, 40)}" must have no space, and at most ${MAX_ZONE_CHARACTERS} characters`,
    );
  }
  return text;
}
