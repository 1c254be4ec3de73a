/** The options of `Mvcc`. Only `minLeaseTtl` affects the replicated state. */

export interface MvccOptions {
  /**
   * The smallest time-to-live of a lease, in seconds; a smaller request is raised to it, as in etcd. Default 1. It must
   * be the same on every member, and at least one and a half election timeouts, rounded up.
   */
  readonly minLeaseTtl?: number;
  /**
   * Bytes of flushed records cached in memory for reads of current values. Default 8 MiB; 0 caches none. Raise it if
   * the frequently read keys do not fit, so that reads reach the disk. At most 4 GiB are used.
   */
  readonly cacheBytes?: number;
  /** The cache grows up to this size while reads miss it. Default: `cacheBytes`. */
  readonly maxCacheBytes?: number;
  /** Index entries that one `step` of compaction visits. Default 2,000: about a millisecond. */
  readonly compactionStepKeys?: number;
  /** Deletions that compaction leaves for the next flush before it waits for that flush. Default 20,000. */
  readonly maxPendingDeletes?: number;
  /** Records that one `step` reads from history for watches that are behind. Default 256. */
  readonly catchUpRecords?: number;
  /**
   * Bytes of records after which such a `step` ends, at the end of a revision. Default 1 MiB. Limits the size of a
   * batch for a watch of large values.
   */
  readonly catchUpBytes?: number;
  /**
   * The memory for events that are read but not yet passed to their sinks, previous values included: once for new events,
   * and once for those from history. A revision that needs more goes to `WatchSink.long`. Default: no limit.
   */
  readonly maxGatheredBytes?: number | undefined;
  /** Records read at a time while opening. Default 1,024. */
  readonly openRecords?: number;
  /**
   * How often the remaining time of a long lease is stored, in milliseconds. Default 300,000, as in etcd. Leases with
   * less remaining time get no checkpoint.
   */
  readonly checkpointIntervalMs?: number;
  /**
   * A monotonic clock in milliseconds. With it, a step also ends after a few milliseconds: any `start…` form may return a
   * `LongChange`, and `endApply` may leave events to `step`. Results are the same. Default: only counts end a step.
   */
  readonly now?: (() => number) | undefined;
  /**
   * A write is applied although a value that only its response needs is damaged: a previous version, or one in a range of
   * `startTxn`. The response then has `isIncomplete`, and must not be passed on. Default false: the write fails or waits.
   */
  readonly omitDamagedValues?: boolean;
}

export interface ResolvedOptions {
  readonly minLeaseTtl: number;
  readonly cacheBytes: number;
  readonly maxCacheBytes?: number;
  readonly compactionStepKeys: number;
  readonly maxPendingDeletes: number;
  readonly catchUpRecords: number;
  readonly catchUpBytes: number;
  readonly maxGatheredBytes?: number;
  readonly openRecords: number;
  readonly checkpointIntervalMs: number;
  readonly now?: (() => number) | undefined;
  readonly omitDamagedValues?: boolean;
}

/** The largest time-to-live that etcd accepts, in seconds. */
export const MAX_LEASE_TTL = 9_000_000_000;

/** Throws a RangeError that names the field. */
export function resolveOptions(options: MvccOptions = {}): ResolvedOptions {
  const cacheBytes = integer('cacheBytes', options.cacheBytes ?? 8 << 20, 0, 2 ** 40);
  return {
    minLeaseTtl: integer('minLeaseTtl', options.minLeaseTtl ?? 1, 1, MAX_LEASE_TTL),
    cacheBytes,
    maxCacheBytes: integer('maxCacheBytes', options.maxCacheBytes ?? cacheBytes, cacheBytes, 2 ** 40),
    compactionStepKeys: integer('compactionStepKeys', options.compactionStepKeys ?? 2_000, 1, 1_000_000),
    maxPendingDeletes: integer('maxPendingDeletes', options.maxPendingDeletes ?? 20_000, 1, 10_000_000),
    catchUpRecords: integer('catchUpRecords', options.catchUpRecords ?? 256, 1, 100_000),
    catchUpBytes: integer('catchUpBytes', options.catchUpBytes ?? 1 << 20, 1, 2 ** 40),
    openRecords: integer('openRecords', options.openRecords ?? 1_024, 1, 100_000),
    checkpointIntervalMs: integer('checkpointIntervalMs', options.checkpointIntervalMs ?? 300_000, 1_000, 2 ** 40),
    ...(options.maxGatheredBytes !== undefined && {
      maxGatheredBytes: integer('maxGatheredBytes', options.maxGatheredBytes, 1, 2 ** 40),
    }),
    ...(options.now && { now: options.now }),
    ...(options.omitDamagedValues && { omitDamagedValues: true }),
  };
}

function integer(field: string, value: number, min: number, max: number): number {
  if (!Number.isSafeInteger(value) || value < min || value > max) {
    throw new RangeError(`${field} must be an integer from ${min} to ${max}; it is ${value}`);
  }
  return value;
}
