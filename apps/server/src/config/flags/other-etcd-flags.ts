/**
 * The flags of etcd 3.4 to 3.7 that are not in `FLAG_GROUPS`. Each has the values that ask for what this server does
 * anyway, its default in etcd among them, and the reason why any other is refused. Both tables together name every flag
 * of etcd.
 */
import { ConfigError } from '@understudy/data-dir';
import { parseDurationMs } from '../duration.js';
import { parseBoolean } from './flag.js';

export interface OtherEtcdFlag {
  readonly name: string;
  /** Values that ask for what this server does anyway; an empty one is always accepted. */
  readonly accepted: readonly string[] | 'any';
  /** Why other values are refused; or why the flag has no effect, if all valid ones are accepted. */
  readonly refusal: string;
  /**
   * Ignoring the flag changes nothing for clients and members, and is as safe. In a configuration file, which may be
   * one of etcd, such a flag only causes a warning.
   */
  readonly harmless?: true;
}

const PROXY = "etcd's v2 proxy is not supported; a standby forwards to the cluster, see --join";
const BOLT = 'the state is not kept in bbolt';
const PINGS = 'a peer connection is closed when its pings time out, see --election-timeout';
const V2_STAGES = ['not-yet', 'write-only', 'write-only-skip-check', 'write-only-drop-data', 'gone'];
const COMPACTION = 'a compaction always runs in small steps';
const PER_REQUEST = 'has no effect: each discovery request uses a new connection';

export const OTHER_ETCD_FLAGS: readonly OtherEtcdFlag[] = [
  {
    name: 'pre-vote',
    accepted: ['true'],
    refusal: 'pre-vote is always on; a member that was cut off must not disturb the others',
    harmless: true,
  },
  {
    name: 'initial-election-tick-advance',
    accepted: ['true', 'false'],
    refusal: 'has no effect: pre-vote keeps a starting member from disturbing the others',
  },
  { name: 'enable-v2', accepted: ['false'], refusal: "etcd's v2 API is not supported; use v3", harmless: true },
  { name: 'experimental-enable-v2v3', accepted: [], refusal: "etcd's v2 API is not supported; use v3" },
  {
    name: 'logger',
    accepted: ['zap', 'capnslog'],
    refusal: 'logs are structured, as those of "zap"; see --log-format',
    harmless: true,
  },
  { name: 'log-package-levels', accepted: [], refusal: 'there is one level for all: --log-level', harmless: true },
  { name: 'debug', accepted: ['false'], refusal: 'use --log-level=debug', harmless: true },
  {
    name: 'enable-pprof',
    accepted: ['false'],
    refusal: "pprof is Go's; start node with --inspect or --cpu-prof",
    harmless: true,
  },
  { name: 'wal-dir', accepted: [], refusal: 'log and state live in one directory; put --data-dir on the fast disk' },
  {
    name: 'max-wals',
    accepted: ['5'],
    refusal: 'there is one log, which is compacted as --snapshot-count says',
    harmless: true,
  },
  {
    name: 'max-snapshots',
    accepted: ['5'],
    refusal: 'there are no snapshot files to keep; "ctl snapshot save" makes one',
    harmless: true,
  },
  {
    name: 'backend-batch-limit',
    accepted: ['0'],
    refusal: `${BOLT}; it is flushed in small batches, in the background`,
    harmless: true,
  },
  {
    name: 'backend-batch-interval',
    accepted: ['0', '0s'],
    refusal: `${BOLT}; it is flushed in small batches, in the background`,
    harmless: true,
  },
  { name: 'backend-bbolt-freelist-type', accepted: ['array', 'map'], refusal: BOLT, harmless: true },
  {
    name: 'discovery',
    accepted: [],
    refusal:
      "etcd's v2 discovery service is not supported; use --discovery-token, give every machine the same --join with --bootstrap-expect, or use --discovery-srv",
  },
  { name: 'discovery-dial-timeout', accepted: 'any', refusal: PER_REQUEST },
  { name: 'discovery-keepalive-time', accepted: 'any', refusal: PER_REQUEST },
  { name: 'discovery-keepalive-timeout', accepted: 'any', refusal: PER_REQUEST },
  {
    name: 'discovery-fallback',
    accepted: ['exit', 'proxy'],
    refusal: 'a discovery that fails is an error',
    harmless: true,
  },
  { name: 'discovery-proxy', accepted: [], refusal: 'discovery does not use a proxy', harmless: true },
  { name: 'proxy', accepted: ['off'], refusal: PROXY },
  { name: 'proxy-failure-wait', accepted: ['5000'], refusal: PROXY, harmless: true },
  { name: 'proxy-refresh-interval', accepted: ['30000'], refusal: PROXY, harmless: true },
  { name: 'proxy-dial-timeout', accepted: ['1000'], refusal: PROXY, harmless: true },
  { name: 'proxy-write-timeout', accepted: ['5000'], refusal: PROXY, harmless: true },
  { name: 'proxy-read-timeout', accepted: ['0'], refusal: PROXY, harmless: true },
  {
    name: 'peer-skip-client-san-verification',
    accepted: ['true', 'false'],
    refusal: "has no effect: the names in a member's certificate are verified by the dialing side",
  },
  {
    name: 'enable-lease-checkpoint',
    accepted: ['true', 'false'],
    refusal: 'has no effect: the remaining time of leases is always stored for the next leader',
    harmless: true,
  },
  {
    name: 'compaction-batch-limit',
    accepted: ['1000'],
    refusal: COMPACTION,
    harmless: true,
  },
  { name: 'enable-grpc-gateway', accepted: ['true'], refusal: 'the JSON gateway is always enabled', harmless: true },
  { name: 'memory-mlock', accepted: ['false'], refusal: 'memory is not locked; turn swapping off', harmless: true },
  { name: 'socket-reuse-port', accepted: ['false'], refusal: 'SO_REUSEPORT is not supported', harmless: true },
  {
    name: 'socket-reuse-address',
    accepted: ['true', 'false'],
    refusal: 'has no effect: Node decides on SO_REUSEADDR',
    harmless: true,
  },
  { name: 'raft-read-timeout', accepted: ['5s'], refusal: PINGS, harmless: true },
  { name: 'raft-write-timeout', accepted: ['5s'], refusal: PINGS, harmless: true },
  { name: 'v2-deprecation', accepted: V2_STAGES, refusal: "etcd's v2 API is not supported; use v3", harmless: true },
  {
    name: 'enable-log-rotation',
    accepted: ['false'],
    refusal: 'rotate log files externally, for example by logrotate with copytruncate',
    harmless: true,
  },
  { name: 'log-rotation-config-json', accepted: 'any', refusal: 'only applies with --enable-log-rotation' },
  { name: 'compaction-sleep-interval', accepted: ['10ms'], refusal: COMPACTION, harmless: true },
  { name: 'bootstrap-defrag-threshold-megabytes', accepted: ['0'], refusal: BOLT, harmless: true },
  { name: 'txn-mode-write-with-shared-buffer', accepted: ['true', 'false'], refusal: BOLT, harmless: true },
  {
    name: 'stop-grpc-service-on-defrag',
    accepted: ['true', 'false'],
    refusal: 'has no effect: a defragmentation never stops the service',
  },
  {
    name: 'enable-lease-checkpoint-persist',
    accepted: ['true', 'false'],
    refusal: 'has no effect: the remaining time of leases is always stored',
  },
  { name: 'downgrade-check-time', accepted: ['5s'], refusal: 'there is no periodic downgrade check', harmless: true },
  {
    name: 'unsafe-no-fsync',
    accepted: ['false'],
    refusal: 'acknowledged writes are always synced to disk',
    harmless: true,
  },
];

/** Null if the value is accepted. A flag without a value is `true`. */
export function refusalOf(flag: OtherEtcdFlag, value: string): string | null {
  if (flag.accepted === 'any' || value === '' || flag.accepted.some((one) => isSame(one, value))) return null;
  const isBoolean = flag.accepted.includes('true') && flag.accepted.includes('false');
  return `--${flag.name}: ${isBoolean ? 'takes true or false' : flag.refusal}`;
}

/** Throws one ConfigError with the messages of all refused flags, if there are any. Its `option` is the first flag. */
export function throwIfRefused(messages: ReadonlyMap<OtherEtcdFlag, string>): void {
  const [first] = messages.keys();
  if (first === undefined) return;
  throw new ConfigError([...messages.values()].join('; '), { option: first.name, detail: first.refusal });
}

/** Whether etcd takes both for one value: `1` for `true`, `1000ms` for `1s`. */
function isSame(one: string, other: string): boolean {
  if (one === other) return true;
  const duration = /[a-z]$/.test(one) ? parseDurationMs(one, 1) : null;
  if (duration !== null) return /[a-z]$/.test(other) && parseDurationMs(other, 1) === duration;
  return (one === 'true' || one === 'false') && parseBoolean(other) === parseBoolean(one);
}
