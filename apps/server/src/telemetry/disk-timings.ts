/** Metrics of the disk: latencies of the log's syncs and the state's flushes, with etcd's names, and whether it works. */
import { Gauge, Registry } from 'prom-client';
import { DurationHistogram, type Durations } from './durations.js';
import { RecentPeak } from './recent.js';

/** A disk is slow after two syncs in a row above this, or after one of twice as long. */
const SLOW_SYNC_MS = 500;
/** Without writes, nothing shows that a slow disk has recovered. */
const SLOW_EXPIRY_MS = 30_000;

export class DiskTimings {
  readonly registry = new Registry();
  readonly #walSync: Durations;
  readonly #stateFlush: Durations;
  readonly #recentSyncs = new RecentPeak();
  #syncedAtMs = 0;
  #lastSyncMs = 0;
  #isSlow = false;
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
    this.#syncedAtMs = performance.now();
    this.#recentSyncs.observe(durationMs, this.#syncedAtMs);
    this.#isSlow = durationMs > (this.#lastSyncMs > SLOW_SYNC_MS ? 1 : 2) * SLOW_SYNC_MS;
    this.#lastSyncMs = durationMs;
  }

  /** The duration of the log's last sync, if the disk is slow. */
  slowSyncMs(): number | undefined {
    return this.#isSlow && performance.now() - this.#syncedAtMs < SLOW_EXPIRY_MS ? this.#lastSyncMs : undefined;
  }

  /** The longest recent sync of the log, if any. `appendAgeMs` is the age of its oldest unfinished append, or 0. */
  recentSyncMs(appendAgeMs: number): number | undefined {
    const nowMs = performance.now();
    const endedMs = this.#recentSyncs.read(nowMs) ?? this.slowSyncMs();
    // The append may have waited for the sync before its own.
    const runningMs = Math.min(appendAgeMs, nowMs - this.#syncedAtMs);
    return runningMs > (endedMs ?? 0) ? runningMs : endedMs;
  }

  stateFlushed(durationMs: number): void {
    this.stateFlushes += 1;
    this.#stateFlush.observe(durationMs);
  }
}
