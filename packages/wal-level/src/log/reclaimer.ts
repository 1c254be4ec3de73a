/**
 * Deletes the records before the beginning of the log after a durable compaction or snapshot, in limited steps and
 * without syncs. If a crash brings some back, the next start finds and deletes them.
 */

import type { LogStore } from '../contracts/log-store.js';
import { entryKey } from '../records/keys.js';

export class Reclaimer {
  readonly #store: LogStore;
  readonly #stepEntries: number;
  readonly #report: (error: Error) => void;
  // There are no records below this index.
  #from = 0;
  // Records up to this index are to be deleted; always below the log's first index.
  #through = -1;
  #running = false;
  #stopped = false;

  constructor(store: LogStore, stepEntries: number, report: (error: Error) => void) {
    this.#store = store;
    this.#stepEntries = stepEntries;
    this.#report = report;
  }

  get pendingEntries(): number {
    return Math.max(0, this.#through - this.#from + 1);
  }

  /** Adds a range. Each one lies above the earlier ones. */
  add(from: number, through: number): void {
    if (through < from) return;
    if (this.pendingEntries === 0) this.#from = from;
    this.#through = Math.max(this.#through, through);
    if (this.#running) return;
    this.#running = true;
    this.#step();
  }

  stop(): void {
    this.#stopped = true;
  }

  #step(): void {
    if (this.#stopped || this.pendingEntries === 0) {
      this.#running = false;
      return;
    }
    const end = Math.min(this.#from + this.#stepEntries, this.#through + 1);
    this.#store.clear({ gte: entryKey(this.#from), lt: entryKey(end) }, (error) => {
      if (error !== null) {
        this.#running = false;
        if (!this.#stopped) this.#report(error);
        return;
      }
      this.#from = end;
      this.#step();
    });
  }
}
