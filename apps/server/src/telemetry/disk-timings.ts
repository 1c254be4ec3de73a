/** Metrics of the disk: latencies of the log's syncs and the state's flushes, with etcd's names, and whether it works. */
import { Gauge, Registry } from 'prom-client';
import { DurationHistogram, type Durations } from './durations.js';

export class DiskTimings {
  readonly registry = new Registry();
  readonly #walSync: Durations;
  readonly #stateFlush: Durations;
  /** Bytes written to the log since the start. */
  walBytes = 0;
  /** The number of state flushes since the start. */
  stateFlushes = 0;
  writable = true;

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
    const writable: Gauge = new Gauge({
      name: 'understudy_disk_writable',
      help: '0 while the disk of this member hangs, fails or is full.',
      registers,
      collect: () => writable.set(Number(this.writable)),
    });
  }

  walSynced(durationMs: number, bytes: number): void {
    this.walBytes += bytes;
    this.#walSync.observe(durationMs);
  }

  stateFlushed(durationMs: number): void {
    this.stateFlushes += 1;
    this.#stateFlush.observe(durationMs);
  }
}
