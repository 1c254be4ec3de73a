/** Loads entries that are no longer in memory, for a reader that lags. */
import type { Done } from '@understudy/store';
import type { Scheduler } from '../contracts/high-water-device.js';
import type { LogCounts } from '../contracts/log-statistics.js';
import type { LogStore } from '../contracts/log-store.js';
import { damagedError, toWalError } from '../contracts/wal-error.js';
import { type ReadOutcome, readEntries } from './entry-reader.js';
import type { LogIndex } from './log-index.js';

export interface EntryFetcherDeps {
  readonly store: LogStore;
  readonly scheduler: Scheduler;
  readonly index: LogIndex;
  readonly counts: LogCounts;
}

export interface EntryFetcherOptions {
  /** The name of the log in error messages. */
  readonly name: string;
  /** A run that filled the whole cache would evict what other readers are about to read. */
  readonly maxRunBytes: number;
  /** Whether the batch that is being written replaces entries: the store may show that before it is durable. */
  readonly isReplacing: () => boolean;
}

export class EntryFetcher {
  readonly #deps: EntryFetcherDeps;
  readonly #options: EntryFetcherOptions;

  constructor(deps: EntryFetcherDeps, options: EntryFetcherOptions) {
    this.#deps = deps;
    this.#options = options;
  }

  /** If there is nothing to read, because it is in memory or deleted, `done` is called without an error. */
  fetch(lo: number, hi: number, maxBytes: number, done: Done): void {
    const { index, store, scheduler } = this.#deps;
    const end = Math.min(hi, index.tailIndex);
    if (lo < index.firstIndex || lo >= end || index.cache.has(lo)) {
      scheduler.defer(() => done(null));
      return;
    }
    const { epoch } = index;
    const limit = Math.max(1, Math.min(maxBytes, this.#options.maxRunBytes));
    try {
      readEntries(store, { lo, hi: end, maxBytes: limit }, (outcome) => this.#take(outcome, lo, epoch, done));
    } catch (error) {
      scheduler.defer(() => done(toWalError(error, `fetch from ${this.#options.name}`)));
    }
  }

  #take(outcome: ReadOutcome, lo: number, epoch: number, done: Done): void {
    const { index, counts } = this.#deps;
    if (outcome.kind === 'failed') {
      done(toWalError(outcome.error, `fetch from ${this.#options.name}`));
      return;
    }
    // The entries were replaced or deleted meanwhile. They are not kept, and the reader's next call returns the reason.
    const moved = epoch !== index.epoch || lo < index.firstIndex || this.#options.isReplacing();
    if (outcome.kind === 'damaged') {
      done(moved ? null : damagedError(this.#options.name, outcome.damage));
      return;
    }
    const last = outcome.entries[outcome.entries.length - 1];
    if (epoch === index.epoch && last !== undefined && index.term(last.index) === last.term) {
      counts.fetchedEntries += outcome.entries.length;
      index.cache.add(outcome.entries);
    }
    done(null);
  }
}
