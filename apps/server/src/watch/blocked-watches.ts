/**
 * The watches of a stream whose events did not fit into the connection. They are resumed in their order, some at a time:
 * each reads its events again, in vain if the others have filled the connection by then.
 */
import type { Watch } from '@understudy/mvcc';

const WATCHES_AT_A_TIME = 256;
/** In this time, the resumed watches send their events. */
const PAUSE_MS = 2;

export class BlockedWatches {
  readonly #watches = new Set<Watch>();
  readonly #hasCapacity: () => boolean;
  #next: NodeJS.Timeout | undefined;

  constructor(hasCapacity: () => boolean) {
    this.#hasCapacity = hasCapacity;
  }

  add(watch: Watch): void {
    this.#watches.add(watch);
  }

  remove(watch: Watch): void {
    this.#watches.delete(watch);
  }

  /** Goes on until all are resumed, or the connection is full again. */
  resume(): void {
    clearTimeout(this.#next);
    if (!this.#hasCapacity()) return;
    let resumed = 0;
    for (const watch of this.#watches) {
      if (resumed++ === WATCHES_AT_A_TIME) {
        this.#next = setTimeout(() => this.resume(), PAUSE_MS);
        return;
      }
      this.#watches.delete(watch);
      watch.resume();
    }
  }

  clear(): void {
    clearTimeout(this.#next);
    this.#watches.clear();
  }
}
