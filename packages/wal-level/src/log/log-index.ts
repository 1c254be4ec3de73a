/**
 * The readable part of the log: its bounds, every term, and the entries in memory. It contains only durable entries;
 * the writer updates it after each batch.
 */
import type { Entry, LogReadFailure } from '@understudy/raft-core';
import type { ResolvedLogOptions } from '../contracts/options.js';
import { ReadCache } from '../memory/read-cache.js';
import type { Tail } from '../memory/tail.js';
import type { TermTable } from '../memory/term-table.js';
import type { LogState } from '../records/log-state.js';
import type { BatchPlan } from './batch-plan.js';

export class LogIndex {
  readonly cache: ReadCache;
  readonly #tail: Tail;
  readonly #terms: TermTable;
  #state: LogState;
  // Grows whenever entries are replaced or deleted, so that a read from disk can detect that it is outdated.
  #epoch = 0;

  constructor(options: ResolvedLogOptions, loaded: { state: LogState; tail: Tail; terms: TermTable }) {
    this.#state = loaded.state;
    this.#tail = loaded.tail;
    this.#terms = loaded.terms;
    this.cache = new ReadCache(options.readCacheBytes);
  }

  get state(): LogState {
    return this.#state;
  }

  get epoch(): number {
    return this.#epoch;
  }

  get tailBytes(): number {
    return this.#tail.bytes;
  }

  get cacheBytes(): number {
    return this.cache.bytes;
  }

  get firstIndex(): number {
    return this.#state.anchor.index + 1;
  }

  get lastIndex(): number {
    return this.#state.last.index;
  }

  /** The index of the first entry in memory; one past the end if there are none. */
  get tailIndex(): number {
    return Math.min(this.#tail.firstIndex, this.lastIndex + 1);
  }

  term(index: number): number | 'compacted' | 'unavailable' {
    const { anchor, last } = this.#state;
    if (index > last.index) return 'unavailable';
    if (index <= anchor.index) return index === anchor.index ? anchor.term : 'compacted';
    return this.#terms.at(index);
  }

  entries(lo: number, hi: number, maxBytes: number): readonly Entry[] | LogReadFailure {
    if (lo < this.firstIndex) return 'compacted';
    if (lo >= hi || hi > this.lastIndex + 1) return 'unavailable';
    if (lo >= this.#tail.firstIndex) return this.#tail.slice(lo, hi, maxBytes);
    const cached = this.cache.slice(lo, hi, maxBytes);
    return cached.length > 0 ? cached : 'pending';
  }

  /** The plan is durable, and the log is at `state`. */
  apply(plan: BatchPlan, state: LogState): void {
    const { snapshot, entries } = plan;
    const first = entries[0];
    if (snapshot !== null) this.#restart();
    else if (first !== undefined && first.index <= this.lastIndex) this.#truncateFrom(first.index);
    for (const entry of entries) {
      this.#tail.append(entry);
      this.#terms.append(entry.index, entry.term);
    }
    if (state.anchor.index > this.#state.anchor.index && snapshot === null) this.#dropThrough(state.anchor.index);
    this.#state = state;
  }

  /** The commit index has changed in memory only; the next batch starts from `state`. */
  replaceState(state: LogState): void {
    this.#state = state;
  }

  evictThrough(index: number): void {
    this.#tail.dropThrough(index);
  }

  #restart(): void {
    this.#epoch += 1;
    this.#tail.clear();
    this.#terms.clear();
    this.cache.clear();
  }

  #truncateFrom(index: number): void {
    this.#epoch += 1;
    this.#tail.truncateFrom(index);
    this.#terms.truncateFrom(index);
    this.cache.truncateFrom(index);
  }

  #dropThrough(index: number): void {
    this.#tail.dropThrough(index);
    this.#terms.dropThrough(index);
    this.cache.dropThrough(index);
  }
}
