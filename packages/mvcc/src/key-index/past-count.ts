/**
 * Counts the keys of a range at an earlier revision. Only leaves in which a key was created or deleted since then are
 * visited, and each node keeps its result. So the pages of a list, which all have one revision, cost a descent each.
 */
import type { KeyTable } from './key-table.js';
import { childFor, type Inner, Leaf, type TreeNode } from './tree-node.js';

export class PastCount {
  live = 0;
  /** The first key that was not counted since enough were visited; null if the range is counted. */
  resumeAt: string | null = null;

  /** It visits about `keysLeft` keys, and at least one leaf. */
  constructor(
    private readonly table: KeyTable,
    private readonly revision: number,
    private keysLeft: number,
  ) {}

  /** A bound is null if all keys of the node are within it. */
  add(node: TreeNode, lower: string | null, to: string | null): void {
    const { revision, live: before } = this;
    // A count is resumed at the first key of a leaf.
    const from = lower !== null && node instanceof Leaf && this.table.lowerBound(node.ids, lower) === 0 ? null : lower;
    const isWhole = from === null && to === null;
    if (isWhole && node.stableSince <= revision) this.live += node.live;
    else if (isWhole && node.pastRevision === revision) this.live += node.pastLive;
    else {
      if (node instanceof Leaf) this.addLeaf(node, from, to);
      else this.addChildren(node, from, to);
      if (!isWhole || this.resumeAt !== null) return;
      node.pastRevision = revision;
      node.pastLive = this.live - before;
    }
  }

  private addChildren({ children, separators }: Inner, from: string | null, to: string | null): void {
    const first = from === null ? 0 : childFor(separators, from);
    const last = to === null ? separators.length : childFor(separators, to);
    for (let at = first; at <= last && this.resumeAt === null; at++) {
      this.add(children[at] as TreeNode, at === first ? from : null, at === last ? to : null);
    }
  }

  private addLeaf({ ids }: Leaf, from: string | null, to: string | null): void {
    const { table, revision } = this;
    const start = from === null ? 0 : table.lowerBound(ids, from);
    const end = to === null ? ids.length : table.lowerBound(ids, to);
    if (this.keysLeft <= 0 && start < end) {
      this.resumeAt = table.entry(ids[start] as number).key;
      return;
    }
    this.keysLeft -= end - start;
    for (let at = start; at < end; at++) if (table.entry(ids[at] as number).existsAt(revision)) this.live++;
  }
}
