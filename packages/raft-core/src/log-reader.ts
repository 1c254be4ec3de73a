/**
 * What the core reads of the durable log. The host implements it in memory, so that calls return at once. It only
 * returns durable entries; the core keeps the rest (the unstable tail) itself.
 */
import type { ConfState } from './conf-state.js';
import type { Entry } from './entry.js';
import type { HardState } from './hard-state.js';
import type { Snapshot } from './snapshot.js';

/**
 * - `compacted`: the entries are below the first index; a snapshot is needed.
 * - `unavailable`: above the last index.
 * - `pending`: on disk but not in memory; the host fetches it and calls `RawNode.entriesFetched()`.
 */
export type LogReadFailure = 'compacted' | 'unavailable' | 'pending';

export interface LogReader {
  initialState(): { readonly hardState: HardState; readonly confState: ConfState };
  /** Index of the first entry that can be read; one above the snapshot's index. */
  firstIndex(): number;
  /** Index of the last durable entry; firstIndex() - 1 if there is none. */
  lastIndex(): number;
  /** Term of the entry at `index`, firstIndex() - 1 <= index <= lastIndex(). Never pending. */
  term(index: number): number | 'compacted' | 'unavailable';
  /** Entries in [lo, hi), at least one; stops before the sum of their `entrySize` exceeds `maxBytes`. */
  entries(lo: number, hi: number, maxBytes: number): readonly Entry[] | LogReadFailure;
  /**
   * The newest snapshot, to be sent to `to`. `unavailable` while it is being made or has to wait; the core asks again
   * later.
   */
  snapshot(to: number): Snapshot | 'unavailable';
}
