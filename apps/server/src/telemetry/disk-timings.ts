/** Latencies of the disk: syncs of the log and flushes of the state, as metrics with etcd's names. */
import { Registry } from 'prom-client';
import { DurationHistogram, type Durations } from './durations.js';

export class DiskTimings {
  readonly registry = new Registry();
  readonly #walSync: Durations;
  readonly #stateFlush: Durations;
  /** Bytes written to the log since the start. */
  walBytes = 0;

  constructor() {
    const registers = [this.registry];
    this.#walSync = new DurationHistogram({
      name: 'etcd_disk_wal_fsync_duration_seconds',
      help: 'Time of one synced batch of the log.',
      labelNames: [],
      firstMs: 0.25,
      bounds: 16,
      registers,
    }).add({});
    this.#stateFlush = new DurationHistogram({
      name: 'etcd_disk_backend_commit_duration_seconds',
      help: 'Time of one synced flush of the state.',
      labelNames: [],
      firstMs: 1,
      bounds: 14,
      registers,
    }).add({});
  }

  walSynced(durationMs: number, bytes: number): void {
    this.walBytes += bytes;
    this.#walSync.observe(durationMs);
  }

  stateFlushed(durationMs: number): void {
    this.#stateFlush.observe(durationMs);
  }
}
