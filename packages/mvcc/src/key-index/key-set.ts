/** A set of keys outside the heap. A `Set` would fill the heap, and takes no more than 2^24. */
import { KeyTree } from './key-tree.js';

const [liveMark, tombstoneMark] = [0, 1];

export class KeySet {
  private readonly tree = new KeyTree();

  get size(): number {
    return this.tree.size;
  }

  add(key: string): void {
    if (this.tree.get(key) !== undefined) return;
    const entry = this.tree.table.add(key);
    entry.set(0, liveMark, 0, 0, 0, 0);
    this.tree.insert(key, entry);
  }

  delete(key: string): void {
    const entry = this.tree.get(key);
    if (entry === undefined) return;
    // The tree removes only dead keys.
    entry.set(0, tombstoneMark, 0, 0, 0, 0);
    this.tree.addLive(entry, -1, 0);
    this.tree.remove(key);
  }
}
