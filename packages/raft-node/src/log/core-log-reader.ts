/**
 * What the core reads: the durable log, the configuration in the flushed state, and snapshots from the sender. Entries
 * that are on disk but not in memory are loaded in the background; the core is notified when that is done.
 */
import type { ConfState, Entry, HardState, LogReader, LogReadFailure, Snapshot } from '@understudy/raft-core';
import type { RaftLog } from '../contracts/raft-log.js';

/** Reads from disk at a time; beyond it the core simply asks again. */
const MAX_FETCHES = 8;

export interface CoreLogReaderDeps {
  readonly log: RaftLog;
  readonly hardState: HardState;
  readonly confState: ConfState;
  readonly snapshot: (to: number) => Snapshot | 'unavailable';
  readonly fetched: () => void;
  /** Compacts the log through `index`, if the state contains that entry. */
  readonly discard: (index: number, cause: Error, done: (isDiscarded: boolean) => void) => void;
  readonly fail: (error: Error) => void;
}

export class CoreLogReader implements LogReader {
  // The first index of each fetch that runs.
  readonly #fetching = new Set<number>();

  constructor(private readonly deps: CoreLogReaderDeps) {}

  initialState(): { readonly hardState: HardState; readonly confState: ConfState } {
    return { hardState: this.deps.hardState, confState: this.deps.confState };
  }

  firstIndex(): number {
    return this.deps.log.firstIndex();
  }

  lastIndex(): number {
    return this.deps.log.lastIndex();
  }

  term(index: number): number | 'compacted' | 'unavailable' {
    return this.deps.log.term(index);
  }

  entries(lo: number, hi: number, maxBytes: number): readonly Entry[] | LogReadFailure {
    const entries = this.deps.log.entries(lo, hi, maxBytes);
    if (entries === 'pending') this.#fetch(lo, hi, maxBytes);
    return entries;
  }

  snapshot(to: number): Snapshot | 'unavailable' {
    return this.deps.snapshot(to);
  }

  #fetch(lo: number, hi: number, maxBytes: number): void {
    if (this.#fetching.has(lo) || this.#fetching.size >= MAX_FETCHES) return;
    this.#fetching.add(lo);
    this.deps.log.fetch(lo, hi, maxBytes, (error) => {
      if (error === null) this.#fetched(lo);
      // The core then finds the entry compacted, and sends a snapshot to the peer that needs it.
      else this.deps.discard(lo, error, (isDiscarded) => (isDiscarded ? this.#fetched(lo) : this.deps.fail(error)));
    });
  }

  #fetched(lo: number): void {
    this.#fetching.delete(lo);
    this.deps.fetched();
  }
}
