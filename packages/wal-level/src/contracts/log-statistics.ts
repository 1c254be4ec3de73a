/** Counters and sizes of the log, for metrics. */

/** Counters since the log was opened, and current sizes. */
export interface LogStatistics {
  readonly batches: number;
  /** Acknowledged write calls; writes / batches shows how well commits are grouped. */
  readonly writes: number;
  readonly entries: number;
  /** Bytes of all written records. */
  readonly bytes: number;
  readonly lastSyncMs: number;
  readonly totalSyncMs: number;
  /** Entries read back from disk. */
  readonly fetchedEntries: number;
  readonly queuedWrites: number;
  readonly queuedBytes: number;
  readonly tailBytes: number;
  readonly readCacheBytes: number;
  /** Entries whose records have yet to be deleted. */
  readonly unreclaimedEntries: number;
}

export class LogCounts {
  batches = 0;
  writes = 0;
  entries = 0;
  bytes = 0;
  lastSyncMs = 0;
  totalSyncMs = 0;
  fetchedEntries = 0;

  /** `lastSyncMs` is the time of this batch's sync. */
  addBatch(entries: number, bytes: number): void {
    this.batches += 1;
    this.entries += entries;
    this.bytes += bytes;
    this.totalSyncMs += this.lastSyncMs;
  }
}
