/** Metrics of a member's role, log, keys and disk space. */
import type { Registry } from 'prom-client';
import { ETCD_API_VERSION, SERVER_VERSION } from '../version.js';
import type { AppliedCounts } from './member-metrics.js';
import { Scraped } from './scraped.js';

/** The values that are read at a scrape. */
export interface MetricsSource {
  readonly hasLeader: boolean;
  readonly isLeader: boolean;
  readonly isLearner: boolean;
  readonly term: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly durableIndex: number;
  readonly pendingProposals: number;
  readonly revision: number;
  readonly compactedRevision: number;
  readonly keys: number;
  readonly watchers: number;
  readonly leases: number;
  /** Size of the state's files when it was last read. */
  readonly diskBytes: number;
  /** Size of the state's records. */
  readonly recordBytes: number;
  /** The larger of these two. */
  readonly totalBytes: number;
  /** The bytes of keys and values in all puts since the start. */
  readonly putBytes: number;
  /** Versions that compactions removed since the start. */
  readonly removedVersions: number;
  /** Long reads under way, which compactions wait for. */
  readonly openReads: number;
  readonly watchersBehind: number;
  readonly authRevision: number;
  /** A snapshot from a peer is being received or put into place. */
  readonly installing: boolean;
  readonly quotaBytes: number;
  readonly memberId: string;
  readonly clusterId: string;
  /** The cluster version without its patch number, such as `3.7`. */
  readonly clusterVersion: string;
  readonly alarms: readonly { readonly memberId: string; readonly alarm: string }[];
  /** Counted since the start. */
  readonly applied: AppliedCounts & { readonly puts: number; readonly deletes: number; readonly txns: number };
}

type Value = readonly [name: string, help: string, read: (from: MetricsSource) => number];

const GAUGES: readonly Value[] = [
  ['etcd_server_has_leader', '1 when a leader is known.', (from) => Number(from.hasLeader)],
  ['etcd_server_is_leader', '1 when this member leads.', (from) => Number(from.isLeader)],
  ['etcd_server_is_learner', '1 when this member is a learner.', (from) => Number(from.isLearner)],
  ['etcd_server_proposals_committed_total', 'The commit index.', (from) => from.commitIndex],
  ['etcd_server_proposals_applied_total', 'The applied index.', (from) => from.appliedIndex],
  ['etcd_server_proposals_pending', 'Proposals waiting for a result.', (from) => from.pendingProposals],
  ['etcd_server_quota_backend_bytes', 'Size at which writes are refused.', (from) => from.quotaBytes],
  [
    'etcd_server_snapshot_apply_in_progress_total',
    '1 while a snapshot is installed.',
    (from) => Number(from.installing),
  ],
  [
    'etcd_mvcc_db_total_size_in_bytes',
    'Size of the files of the state, or the size in use if that is larger.',
    (from) => from.totalBytes,
  ],
  [
    'etcd_mvcc_db_total_size_in_use_in_bytes',
    'Size of all records before compression; the quota limits this.',
    (from) => from.recordBytes,
  ],
  ['etcd_mvcc_db_open_read_transactions', 'Long reads under way; compaction waits for them.', (from) => from.openReads],
  ['etcd_debugging_mvcc_db_total_size_in_bytes', 'As etcd_mvcc_db_total_size_in_bytes.', (from) => from.totalBytes],
  [
    'etcd_debugging_mvcc_total_put_size_in_bytes',
    'Keys and values of all puts since the start.',
    (from) => from.putBytes,
  ],
  [
    'etcd_debugging_mvcc_slow_watcher_total',
    'Watchers that read history, or whose client reads nothing.',
    (from) => from.watchersBehind,
  ],
  ['etcd_debugging_mvcc_keys_total', 'Live keys.', (from) => from.keys],
  ['etcd_debugging_mvcc_watcher_total', 'Watchers.', (from) => from.watchers],
  ['etcd_debugging_mvcc_current_revision', 'The revision.', (from) => from.revision],
  ['etcd_debugging_mvcc_compact_revision', 'The last compacted revision.', (from) => from.compactedRevision],
  ['etcd_debugging_auth_revision', 'The revision of users and roles.', (from) => from.authRevision],
  ['understudy_state_disk_bytes', 'Size of the files of the state.', (from) => from.diskBytes],
  ['understudy_leases', 'Leases.', (from) => from.leases],
  ['understudy_raft_term', 'The Raft term.', (from) => from.term],
  ['understudy_state_durable_index', 'Last index whose effect is flushed.', (from) => from.durableIndex],
];

const COUNTERS: readonly Value[] = [
  ['etcd_mvcc_put_total', 'Puts applied, also in transactions.', ({ applied }) => applied.puts],
  ['etcd_mvcc_delete_total', 'Deletes applied, also in transactions.', ({ applied }) => applied.deletes],
  ['etcd_mvcc_txn_total', 'Transactions applied.', ({ applied }) => applied.txns],
  ['etcd_debugging_mvcc_put_total', 'As etcd_mvcc_put_total.', ({ applied }) => applied.puts],
  ['etcd_debugging_mvcc_delete_total', 'As etcd_mvcc_delete_total.', ({ applied }) => applied.deletes],
  ['etcd_debugging_mvcc_txn_total', 'As etcd_mvcc_txn_total.', ({ applied }) => applied.txns],
  [
    'etcd_debugging_mvcc_db_compaction_keys_total',
    'Versions that compactions removed.',
    ({ removedVersions }) => removedVersions,
  ],
];

export function stateRegistry(source: () => MetricsSource): Registry {
  const scraped = new Scraped();
  for (const [name, help, read] of GAUGES) scraped.gauge(name, help, () => read(source()));
  for (const [name, help, read] of COUNTERS) scraped.counter(name, help, () => read(source()));
  const one = (name: string, help: string, labels: () => Readonly<Record<string, string>>, names: string[]) =>
    scraped.gauges(name, help, names, () => [[labels(), 1]]);
  one(
    'etcd_server_version',
    'Always 1; server_version has the version of the API, and understudy_version that of the server.',
    () => ({ server_version: ETCD_API_VERSION, understudy_version: SERVER_VERSION }),
    ['server_version', 'understudy_version'],
  );
  one(
    'etcd_cluster_version',
    'Always 1; cluster_version has the version of the API that the cluster supports.',
    () => ({ cluster_version: source().clusterVersion }),
    ['cluster_version'],
  );
  one('etcd_server_id', 'Always 1; server_id has the member id.', () => ({ server_id: source().memberId }), [
    'server_id',
  ]);
  one('understudy_cluster_id', 'Always 1; cluster_id has the cluster id.', () => ({ cluster_id: source().clusterId }), [
    'cluster_id',
  ]);
  scraped.gauges(
    'etcd_debugging_server_alarms',
    'Alarms that are raised, by member; always 1.',
    ['server_id', 'alarm_type'],
    () => source().alarms.map(({ memberId, alarm }) => [{ server_id: memberId, alarm_type: alarm }, 1] as const),
  );
  return scraped.registry;
}
