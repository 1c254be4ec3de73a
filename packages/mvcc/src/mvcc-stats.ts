/** The size of the state and its pending work, for flush policies, quotas and metrics. */
import type { Compaction } from './history/compaction.js';
import { sizeOfTombstones } from './records/version-record.js';
import { deletedKeys } from './requests/key-counts.js';
import type { KvState } from './state/kv-state.js';
import type { WatchHub } from './watch/watch-hub.js';

export interface MvccStats {
  /** Keys that exist now. */
  readonly keys: number;
  /** Stored versions and tombstones, including older ones. */
  readonly records: number;
  /** Bytes of all records, flushed or not, before the store's own compression and overhead. */
  readonly bytes: number;
  /** The part of `bytes` for the last tombstone of each deleted key. Only a compaction at a later revision frees it. */
  readonly tombstoneBytes: number;
  /** Bytes of the records that are only in memory. For the host's flush policy. */
  readonly unflushedBytes: number;
  readonly unflushedRecords: number;
  readonly pendingDeletes: number;
  /** A compaction is in progress, or waits for a flush or a reader. */
  readonly compacting: boolean;
  /**
   * Open range cursors, comparisons, hashes and saves of the index, long reads for watches, and long changes. Compaction
   * keeps the versions that they need.
   */
  readonly readers: number;
  /** Versions and tombstones that compaction removed since the opening. */
  readonly removed: number;
  /** Bytes of keys and values in all puts since the opening. */
  readonly putBytes: number;
  readonly leases: number;
  readonly watches: number;
  /** Watches that read history. */
  readonly watchesBehind: number;
  /** Watches whose receiver refused a batch and has not resumed. */
  readonly watchesBlocked: number;
}

export function statsOf(state: KvState, hub: WatchHub, compaction: Compaction): MvccStats {
  return {
    keys: state.index.live,
    records: state.records,
    bytes: state.bytes,
    tombstoneBytes: sizeOfTombstones(deletedKeys(state), state.index.deadNameBytes),
    unflushedBytes: state.log.bytes,
    unflushedRecords: state.log.records,
    pendingDeletes: compaction.pendingDeletes,
    compacting: compaction.pending,
    readers: state.pins.size,
    removed: compaction.removed,
    putBytes: state.putBytes,
    leases: state.leases.size,
    watches: hub.size,
    watchesBehind: hub.behindSize,
    watchesBlocked: hub.blockedSize,
  };
}
