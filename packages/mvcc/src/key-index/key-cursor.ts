/** Iterates over the index in key order. Valid until a key is added to the index or removed from it; entries may change. */
import type { KeyEntry } from './key-entry.js';
import type { KeyTable } from './key-table.js';
import type { KeyTree } from './key-tree.js';
import type { Leaf } from './tree-node.js';

export class KeyCursor {
  private readonly table: KeyTable;
  private leaf: Leaf;
  /** The positions in the leaf that are left. */
  private at: number;
  private end: number;
  private last: KeyEntry | null = null;

  /** Begins at the first key at or above `from`; ends before `to`. */
  constructor(
    private readonly tree: KeyTree,
    private readonly from: string,
    private readonly to: string,
  ) {
    this.table = tree.table;
    this.leaf = tree.leafFor(from);
    this.at = this.table.lowerBound(this.leaf.ids, from);
    this.end = this.table.lowerBound(this.leaf.ids, to);
  }

  /** The `from` of a later cursor that continues this one. */
  get resumeAt(): string {
    return this.last === null ? this.from : `${this.last.key}\0`;
  }

  /** The next entry, including those of deleted keys; null at the end. */
  next(): KeyEntry | null {
    while (this.at >= this.end) {
      if (this.end < this.leaf.ids.length || this.leaf.next === null) return null;
      this.leaf = this.leaf.next;
      this.at = 0;
      this.end = this.table.lowerBound(this.leaf.ids, this.to);
    }
    this.last = this.table.entry(this.leaf.ids[this.at++] as number);
    return this.last;
  }

  /** Like `next`, for the keys that exist now. Any number of deleted keys in a row costs one descent of the tree. */
  nextLive(): KeyEntry | null {
    for (;;) {
      if (this.leaf.live === 0 && !this.leaveDeadLeaf()) return null;
      const entry = this.next();
      if (entry === null || entry.live) return entry;
    }
  }

  /** False if no live key follows. */
  private leaveDeadLeaf(): boolean {
    const { tree, table } = this;
    const [first] = this.leaf.ids;
    if (first === undefined) return this.leaf.next !== null;
    const rank = tree.liveBefore(table.entry(first).key);
    if (rank === tree.live) return false;
    const key = tree.liveKeyAt(rank);
    this.leaf = tree.leafFor(key);
    this.at = table.lowerBound(this.leaf.ids, key);
    this.end = table.lowerBound(this.leaf.ids, this.to);
    return true;
  }
}
