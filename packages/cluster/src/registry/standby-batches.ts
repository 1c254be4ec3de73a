/** Work for many standbys at once, spread so that its cost for each does not grow with their number. */

/** Items that are handled in one turn of the event loop. */
const ITEMS_PER_TURN = 64;

/** Handles each item once, however often it was added, and few in a turn, so that heartbeats never wait. */
export class TurnQueue<Item> {
  readonly #items = new Set<Item>();
  readonly #handle: (item: Item) => void;

  constructor(handle: (item: Item) => void) {
    this.#handle = handle;
  }

  add(items: Iterable<Item>): void {
    const wasIdle = this.#items.size === 0;
    for (const item of items) this.#items.add(item);
    if (wasIdle && this.#items.size > 0) setImmediate(() => this.#handleSome());
  }

  #handleSome(): void {
    let handled = 0;
    for (const item of this.#items) {
      if (handled === ITEMS_PER_TURN) {
        setImmediate(() => this.#handleSome());
        return;
      }
      this.#items.delete(item);
      this.#handle(item);
      handled += 1;
    }
  }
}

/** How long events are gathered before work that reads all standbys: a millisecond for every five of them. */
export function gatherMs(standbys: number): number {
  return Math.floor(standbys / 5);
}

/** Calls `work` once for all requests that come within `delayMs()` of the first. */
export function gathered(delayMs: () => number, work: () => void): () => void {
  let isDue = false;
  return () => {
    if (isDue) return;
    const ms = delayMs();
    if (ms === 0) return work();
    isDue = true;
    setTimeout(() => {
      isDue = false;
      work();
    }, ms).unref();
  };
}
