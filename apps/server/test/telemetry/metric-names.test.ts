/** The names of /metrics, on which dashboards and alerts that were made for etcd depend. */
import { readFile } from 'node:fs/promises';
import { beforeAll, expect, it } from 'vitest';
import { startLoneServer } from '../lone-server.js';
import { absentMetrics } from './absent-metrics.js';

/** What the rules and the dashboard in `contrib/mixin` of etcd's repository read. */
const READ_BY_MIXIN = [
  'etcd_server_has_leader',
  'etcd_server_leader_changes_seen_total',
  'etcd_server_proposals_failed_total',
  'etcd_disk_wal_fsync_duration_seconds',
  'etcd_disk_backend_commit_duration_seconds',
  'etcd_network_peer_round_trip_time_seconds',
  'etcd_network_peer_sent_failures_total',
  'etcd_network_peer_sent_bytes_total',
  'etcd_network_peer_received_bytes_total',
  'etcd_mvcc_db_total_size_in_bytes',
  'etcd_mvcc_db_total_size_in_use_in_bytes',
  'etcd_server_quota_backend_bytes',
  'grpc_server_started_total',
  'grpc_server_handled_total',
  'etcd_network_client_grpc_received_bytes_total',
  'etcd_network_client_grpc_sent_bytes_total',
  'grpc_server_handling_seconds',
  'process_resident_memory_bytes',
];

let text: string;
let names: string[];

beforeAll(async () => {
  const lone = await startLoneServer(['--metrics=extensive']);
  try {
    text = await (await fetch(`${lone.clientUrl}/metrics`)).text();
    names = text.match(/(?<=^# TYPE )\S+/gm) ?? [];
  } finally {
    await lone.end();
  }
});

it("a server declares each metric once, and has those that etcd's dashboard reads", () => {
  expect(new Set(names).size).toBe(names.length);
  expect(READ_BY_MIXIN.filter((name) => !names.includes(name))).toEqual([]);
});

it('the metrics of backups have no value in a cluster without backups', () => {
  expect(text).not.toMatch(/^understudy_backup_/m);
});

it('each metric of etcd 3.4 and 3.7 is either present, or the reference says why it is absent', async () => {
  const etcd = (await readFile(new URL('./etcd-metric-names.txt', import.meta.url), 'utf8')).trim().split('\n');
  const absent = await absentMetrics();
  expect(etcd.filter((name) => !names.includes(name) && !absent.includes(name))).toEqual([]);
  expect(absent.filter((name) => names.includes(name))).toEqual([]);
});
