/** The nodes of the key tree, and what each knows of the keys beneath it. */

abstract class Subtree {
  /** Keys that exist now. */
  live = 0;
  /** No key was created or deleted after this revision. So `live` is the count at each revision from it on. */
  stableSince = 0;
  /** The keys that existed at `pastRevision`, the last earlier revision for which they were counted; -1 for none. */
  pastLive = 0;
  pastRevision = -1;

  /** After keys have moved between the two. */
  sharesKeysWith(other: Subtree): void {
    this.stableSince = other.stableSince = Math.max(this.stableSince, other.stableSince);
    this.pastRevision = other.pastRevision = -1;
  }
}

export class Leaf extends Subtree {
  /** The ids of the keys in the tree's table, in key order. */
  ids: number[] = [];
  /** The leaf with the next larger keys. */
  next: Leaf | null = null;
}

export class Inner extends Subtree {
  /** Keys in children[i] < separators[i] <= keys in children[i + 1] */
  separators: string[] = [];
  children: TreeNode[] = [];
}

export type TreeNode = Leaf | Inner;

/** The index of the child whose subtree `key` belongs to. */
export function childFor(separators: readonly string[], key: string): number {
  let low = 0;
  let high = separators.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((separators[middle] as string) <= key) low = middle + 1;
    else high = middle;
  }
  return low;
}
