/** Keeps the least of the items that it is given, at most `capacity` of them. Each item costs logarithmic time. */
export class LeastItems<T> {
  /** A heap with the greatest item first. */
  private readonly heap: T[] = [];

  /** `compare` must find no two items equal. `capacity` is at least 1. */
  constructor(
    private readonly compare: (a: T, b: T) => number,
    private readonly capacity: number,
  ) {}

  get size(): number {
    return this.heap.length;
  }

  /** Returns the item that is dropped for lack of capacity, which may be `item` itself. */
  add(item: T): T | undefined {
    if (this.heap.length < this.capacity) {
      this.raise(item);
      return undefined;
    }
    const greatest = this.heap[0] as T;
    if (this.compare(item, greatest) > 0) return item;
    this.sink(item);
    return greatest;
  }

  /** Removes at most `count` items, and returns them in no order. */
  take(count: number): T[] {
    return this.heap.splice(Math.max(0, this.heap.length - count));
  }

  /** Adds `item` at the end, and moves it up to its place. */
  private raise(item: T): void {
    const { heap } = this;
    let at = heap.length;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (this.compare(heap[parent] as T, item) > 0) break;
      heap[at] = heap[parent] as T;
      at = parent;
    }
    heap[at] = item;
  }

  /** Replaces the first item by `item`, and moves it down to its place. */
  private sink(item: T): void {
    const { heap } = this;
    let at = 0;
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      if (child + 1 < heap.length && this.compare(heap[child + 1] as T, heap[child] as T) > 0) child++;
      if (this.compare(item, heap[child] as T) > 0) break;
      heap[at] = heap[child] as T;
      at = child;
    }
    heap[at] = item;
  }
}
