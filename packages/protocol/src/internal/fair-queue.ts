/** A queue whose owners take turns: an item waits for one item of each other owner, however many those have queued. */

interface Link<Item> {
  readonly item: Item;
  next: Link<Item> | null;
}

export class FairQueue<Item> {
  /** In the order of their turns. */
  readonly #owners = new Map<string, { first: Link<Item>; last: Link<Item> }>();
  size = 0;

  add(owner: string, item: Item): void {
    const link = { item, next: null };
    const list = this.#owners.get(owner);
    this.size += 1;
    if (list === undefined) {
      this.#owners.set(owner, { first: link, last: link });
      return;
    }
    list.last.next = link;
    list.last = link;
  }

  take(): Item | undefined {
    const [entry] = this.#owners;
    if (entry === undefined) return undefined;
    const [owner, list] = entry;
    const { item, next } = list.first;
    this.size -= 1;
    this.#owners.delete(owner);
    if (next !== null) {
      list.first = next;
      this.#owners.set(owner, list);
    }
    return item;
  }
}
