/** The counters of this member as metrics with etcd's names, and the durations of its long operations. */
import type { ApplyCounts } from '@understudy/state-machine';
import { Gauge, Histogram } from 'prom-client';
import { doubling } from './doubling.js';
import type { MemberCounts } from './member-counts.js';
import { Scraped } from './scraped.js';

export type AppliedCounts = Pick<ApplyCounts, 'slow' | 'leasesGranted' | 'leasesRevoked' | 'leasesExpired'>;

export class MemberMetrics {
  readonly #scraped = new Scraped();
  readonly registry = this.#scraped.registry;
  readonly leaseTtl = this.#histogram('etcd_debugging_lease_ttl_total', 'TTLs of granted leases, in seconds.', 1, 24);
  readonly defragment = this.#histogram(
    'etcd_disk_backend_defrag_duration_seconds',
    'Duration of defragmentations.',
    0.1,
    13,
  );
  readonly snapshot = this.#histogram('etcd_disk_backend_snapshot_duration_seconds', 'Snapshots saved.', 0.01, 17);
  readonly hash = this.#histogram('etcd_mvcc_hash_duration_seconds', 'Hashes over everything on disk.', 0.01, 15);
  readonly hashRevision = this.#histogram('etcd_mvcc_hash_rev_duration_seconds', 'Hashes of a revision.', 0.01, 15);
  readonly #compaction = this.#histogram(
    'etcd_debugging_mvcc_db_compaction_total_duration_milliseconds',
    'From a compaction to the removal of the last version.',
    100,
    14,
  );
  readonly #lastCompaction: Gauge;

  /** The arguments are read at each scrape. */
  constructor(counts: MemberCounts, applied: () => AppliedCounts, walBytes: () => number) {
    this.#scraped.counter(
      'etcd_server_slow_apply_total',
      'Commands whose applying took 100 ms or more.',
      () => applied().slow,
    );
    this.#scraped.counter(
      'etcd_server_slow_read_indexes_total',
      'Read indexes waited for 500 ms or more.',
      () => counts.slowReadIndexes,
    );
    this.#scraped.counter(
      'etcd_server_read_indexes_failed_total',
      'Read indexes that failed.',
      () => counts.failedReadIndexes,
    );
    this.#scraped.counter(
      'etcd_server_heartbeat_send_failures_total',
      'Heartbeats that the leader sent late, because its event loop was blocked.',
      () => counts.lateHeartbeats,
    );
    this.#scraped.counter('understudy_slow_calls_total', 'Slow calls, logged or not.', () => counts.slowCalls);
    this.#scraped.counter('etcd_mvcc_range_total', 'Ranges answered, outside transactions.', () => counts.ranges);
    this.#scraped.counter('etcd_debugging_mvcc_range_total', 'As etcd_mvcc_range_total.', () => counts.ranges);
    this.#scraped.counter('etcd_server_health_success', 'Successful /health checks.', () => counts.healthSuccesses);
    this.#scraped.counter('etcd_server_health_failures', 'Failed /health checks.', () => counts.healthFailures);
    this.#scraped.counter('etcd_debugging_lease_granted_total', 'Leases granted.', () => applied().leasesGranted);
    this.#scraped.counter(
      'etcd_debugging_lease_revoked_total',
      'Leases revoked, expired ones included.',
      () => applied().leasesRevoked,
    );
    this.#scraped.counter(
      'etcd_debugging_lease_renewed_total',
      'Leases renewed by this member as the leader.',
      () => counts.leasesRenewed,
    );
    this.#scraped.counter(
      'etcd_debugging_server_lease_expired_total',
      'Leases that expired.',
      () => applied().leasesExpired,
    );
    this.#scraped.counter('etcd_debugging_mvcc_events_total', 'Events sent to watchers.', () => counts.watchEvents);
    this.#scraped.gauge(
      'etcd_debugging_mvcc_watch_stream_total',
      'Open streams of watches.',
      () => counts.watchStreams,
    );
    this.#scraped.gauge(
      'etcd_debugging_mvcc_pending_events_total',
      'Events that wait for a slow client.',
      () => counts.pendingEvents,
    );
    this.#scraped.gauge('etcd_disk_defrag_inflight', '1 during a defragmentation.', () => counts.defragmenting);
    this.#scraped.gauge('etcd_disk_wal_write_bytes_total', 'Bytes written to the log.', walBytes);
    this.#lastCompaction = new Gauge({
      name: 'etcd_debugging_mvcc_db_compaction_last',
      help: 'When the last compaction was done, in Unix time; 0 if none was since the start.',
      registers: [this.registry],
    });
  }

  compacted(durationMs: number): void {
    this.#compaction.observe(durationMs);
    this.#lastCompaction.setToCurrentTime();
  }

  #histogram(name: string, help: string, first: number, count: number): Histogram {
    return new Histogram({ name, help, buckets: doubling(first, count), registers: [this.registry] });
  }
}

/** Observes the duration of `work` in seconds, also if it fails. */
export async function timed<T>(histogram: Histogram, work: () => Promise<T>): Promise<T> {
  const end = histogram.startTimer();
  try {
    return await work();
  } finally {
    end();
  }
}
