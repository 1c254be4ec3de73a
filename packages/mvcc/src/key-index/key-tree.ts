/**
 * The ordered index: a B+-tree from key to entry. Each node stores the number of live keys in its subtree, so that
 * counting a range, or finding its last keys or a page of it, costs a descent and not a scan. After a key becomes live
 * or dead, call `addLive`.
 */
import { END_OF_KEYS } from '../contracts/key-bytes.js';
import type { KeyEntry } from './key-entry.js';
import type { KeyPage } from './key-page.js';
import { KeyTable } from './key-table.js';
import { PastCount } from './past-count.js';
import { childFor, Inner, Leaf, type TreeNode } from './tree-node.js';

/** Entries of a leaf, children of an inner node. */
const CAPACITY = 64;
/** A node with fewer is merged with a neighbour, if possible. */
const MINIMUM = CAPACITY / 4;
/** The most that a merged node may have, so that the next insertion does not split it again. */
const MERGED_CAPACITY = (CAPACITY * 3) / 4;

export class KeyTree {
  readonly table = new KeyTable();
  private root: TreeNode = new Leaf();
  /** Levels of inner nodes above the leaves. */
  private height = 0;
  /** The inner nodes of the last descent from the root, and the index of the chosen child in each. */
  private readonly path: Inner[] = [];
  private readonly taken: number[] = [];
  /** Where `addLive` has left the path; null if it has changed since. Keys are often deleted in their order. */
  private lastCounted: Leaf | null = null;
  /** The end of the path, which is that of all keys in [from, to); null if the tree's nodes have changed since. */
  private reached: Leaf | null = null;
  private reachedFrom = '';
  private reachedTo = END_OF_KEYS;
  /** The key that `getToWrite` has missed last, and its place in `reached`; null after any other descent. */
  private missed: string | null = null;
  private missedAt = 0;
  /** All entries, including dead ones. */
  size = 0;
  /** The length of all dead keys together. */
  deadNameBytes = 0;

  /** Keys that exist now. */
  get live(): number {
    return this.root.live;
  }

  get(key: string): KeyEntry | undefined {
    const { ids } = this.leafFor(key);
    const at = this.table.search(ids, key);
    return at < 0 ? undefined : this.table.entry(ids[at] as number);
  }

  /** Like `get`. If the key is missing and is inserted next, that needs no second search. */
  getToWrite(key: string): KeyEntry | undefined {
    const { ids } = this.descend(key);
    const at = this.table.search(ids, key);
    if (at >= 0) return this.table.entry(ids[at] as number);
    this.missed = key;
    this.missedAt = ~at;
    return undefined;
  }

  /** The leaf that contains `key` or would contain it. Greater keys are in this leaf and the following ones. */
  leafFor(key: string): Leaf {
    let node = this.root;
    for (let level = 0; level < this.height; level++) {
      const inner = node as Inner;
      node = inner.children[childFor(inner.separators, key)] as TreeNode;
    }
    return node as Leaf;
  }

  /** The key must not be in the tree. `entry` is from `table.add`, and has its first version. */
  insert(key: string, entry: KeyEntry): void {
    if (this.missed !== key) this.getToWrite(key);
    this.missed = null;
    const leaf = this.reached as Leaf;
    const at = this.missedAt;
    insertId(leaf.ids, at, entry.id);
    this.size++;
    if (entry.live) this.countOnPath(leaf, 1, entry.main);
    else this.deadNameBytes += key.length;
    if (leaf.ids.length > CAPACITY) this.splitLeaf(leaf, at === leaf.ids.length - 1);
  }

  /** Adds a saved page, a leaf at a time. Its keys must ascend, and be above all keys that were ever in the tree. */
  append(rows: Uint8Array, names: Uint8Array): KeyPage {
    const page = this.table.load(rows, names);
    for (let row = 0; row < page.length; row++) if (!page.isLive(row)) this.deadNameBytes += page.nameLength(row);
    for (let row = 0; row < page.length; row += CAPACITY) {
      const firstKey = page.name(row);
      const last = this.descend(firstKey);
      const leaf = this.size === 0 ? last : new Leaf();
      leaf.ids = new Array<number>(Math.min(CAPACITY, page.length - row));
      for (let i = 0; i < leaf.ids.length; i++) leaf.ids[i] = page.firstId + row + i;
      this.size += leaf.ids.length;
      // A page does not say when its keys were created, but that was not after their newest versions.
      let newest = 0;
      for (const id of leaf.ids) newest = Math.max(newest, this.table.entry(id).main);
      this.countOnPath(leaf, this.liveIn(leaf), newest);
      if (leaf === last) continue;
      last.next = leaf;
      this.addChild(this.height - 1, last, firstKey, leaf);
    }
    return page;
  }

  /** The key must be in the tree, and dead. */
  remove(key: string): void {
    const { ids } = this.descend(key);
    const at = this.table.search(ids, key);
    this.table.remove(ids[at] as number);
    removeAt(ids, at);
    this.size--;
    this.deadNameBytes -= key.length;
    if (ids.length < MINIMUM) this.refill();
  }

  /** To be called when the entry becomes live (1) or dead (-1) at `revision`. */
  addLive(entry: KeyEntry, change: 1 | -1, revision: number): void {
    if (this.lastCounted?.ids.includes(entry.id) !== true) this.lastCounted = this.descend(entry.key);
    this.countOnPath(this.lastCounted, change, revision);
    this.deadNameBytes -= change * entry.keyLength;
  }

  /** Live keys below `key`. */
  liveBefore(key: string): number {
    let live = 0;
    let node = this.root;
    for (let level = 0; level < this.height; level++) {
      const inner = node as Inner;
      const child = childFor(inner.separators, key);
      for (let i = 0; i < child; i++) live += (inner.children[i] as TreeNode).live;
      node = inner.children[child] as TreeNode;
    }
    const leaf = node as Leaf;
    return live + this.liveIn(leaf, this.table.lowerBound(leaf.ids, key));
  }

  /** The keys in [from, to) at a revision that is complete and not compacted, by visits to about `maxKeys` of them. */
  countAt(revision: number, from: string, to: string, maxKeys: number): Pick<PastCount, 'live' | 'resumeAt'> {
    const count = new PastCount(this.table, revision, maxKeys);
    if (from < to) count.add(this.root, from, to);
    return count;
  }

  /** The live key with `rank` live keys below it. 0 <= rank < live */
  liveKeyAt(rank: number): string {
    let node = this.root;
    for (let level = 0; level < this.height; level++) {
      const inner = node as Inner;
      let child = 0;
      while (rank >= (inner.children[child] as TreeNode).live) rank -= (inner.children[child++] as TreeNode).live;
      node = inner.children[child] as TreeNode;
    }
    const live = (node as Leaf).ids.filter((id) => this.table.isLive(id));
    return this.table.entry(live[rank] as number).key;
  }

  /** Live entries among the first `end` of a leaf. */
  private liveIn({ ids }: Leaf, end = ids.length): number {
    let live = 0;
    for (let i = 0; i < end; i++) if (this.table.isLive(ids[i] as number)) live++;
    return live;
  }

  /** Keys that are written one after the other are often in the same leaf. */
  private descend(key: string): Leaf {
    this.lastCounted = null;
    this.missed = null;
    if (this.reached !== null && this.reachedFrom <= key && key < this.reachedTo) return this.reached;
    this.reachedFrom = '';
    this.reachedTo = END_OF_KEYS;
    let node = this.root;
    for (let level = 0; level < this.height; level++) {
      const inner = node as Inner;
      const child = childFor(inner.separators, key);
      this.path[level] = inner;
      this.taken[level] = child;
      if (child > 0) this.reachedFrom = inner.separators[child - 1] as string;
      if (child < inner.separators.length) this.reachedTo = inner.separators[child] as string;
      node = inner.children[child] as TreeNode;
    }
    this.reached = node as Leaf;
    return this.reached;
  }

  private countOnPath(leaf: Leaf, change: number, revision: number): void {
    leaf.live += change;
    if (leaf.stableSince < revision) leaf.stableSince = revision;
    for (let level = 0; level < this.height; level++) {
      const inner = this.path[level] as Inner;
      inner.live += change;
      if (inner.stableSince < revision) inner.stableSince = revision;
    }
  }

  private splitLeaf(leaf: Leaf, appended: boolean): void {
    // If keys are inserted in ascending order, leaves stay full.
    const from = appended && leaf.next === null ? leaf.ids.length - 1 : leaf.ids.length >>> 1;
    const right = new Leaf();
    right.ids = leaf.ids.slice(from);
    right.next = leaf.next;
    leaf.ids = leaf.ids.slice(0, from);
    leaf.next = right;
    right.live = this.liveIn(right);
    leaf.live -= right.live;
    leaf.sharesKeysWith(right);
    this.addChild(this.height - 1, leaf, this.table.entry(right.ids[0] as number).key, right);
  }

  /** Inserts `right`, which was split off `left`, into the node at `level` of the path. */
  private addChild(level: number, left: TreeNode, separator: string, right: TreeNode): void {
    this.reached = null;
    if (level < 0) {
      const root = new Inner();
      root.separators.push(separator);
      root.children.push(left, right);
      root.live = left.live + right.live;
      root.stableSince = Math.max(left.stableSince, right.stableSince);
      this.root = root;
      this.height++;
      return;
    }
    const inner = this.path[level] as Inner;
    const at = this.taken[level] as number;
    insertAt(inner.separators, at, separator);
    insertAt(inner.children, at + 1, right);
    if (inner.children.length <= CAPACITY) return;
    const from = at + 2 === inner.children.length ? inner.children.length - 2 : inner.children.length >>> 1;
    const sibling = new Inner();
    sibling.children = inner.children.slice(from);
    sibling.separators = inner.separators.slice(from);
    const raised = inner.separators[from - 1] as string;
    inner.children.length = from;
    inner.separators.length = from - 1;
    for (const child of sibling.children) sibling.live += child.live;
    inner.live -= sibling.live;
    inner.sharesKeysWith(sibling);
    this.addChild(level - 1, inner, raised, sibling);
  }

  /** After a removal at the end of the path: merges small nodes with a neighbour if both fit into one. */
  private refill(): void {
    this.reached = null;
    for (let level = this.height - 1; level >= 0; level--) {
      const parent = this.path[level] as Inner;
      const at = this.taken[level] as number;
      if (at > 0 && mergeChildren(parent, at - 1)) continue;
      if (at + 1 < parent.children.length && mergeChildren(parent, at)) continue;
      return;
    }
    while (this.height > 0 && (this.root as Inner).children.length === 1) {
      this.root = (this.root as Inner).children[0] as TreeNode;
      this.height--;
    }
  }
}

/** Merges children `at` and `at + 1` if both fit into one. */
function mergeChildren(parent: Inner, at: number): boolean {
  const left = parent.children[at] as TreeNode;
  const right = parent.children[at + 1] as TreeNode;
  if (left instanceof Leaf && right instanceof Leaf) {
    if (!fitTogether(left.ids.length, right.ids.length)) return false;
    for (const id of right.ids) left.ids.push(id);
    left.next = right.next;
  } else if (left instanceof Inner && right instanceof Inner) {
    if (!fitTogether(left.children.length, right.children.length)) return false;
    left.separators.push(parent.separators[at] as string);
    for (const separator of right.separators) left.separators.push(separator);
    for (const child of right.children) left.children.push(child);
  }
  left.live += right.live;
  left.sharesKeysWith(right);
  removeAt(parent.separators, at);
  removeAt(parent.children, at + 1);
  return true;
}

/** An empty node is always merged. */
function fitTogether(left: number, right: number): boolean {
  return left + right <= MERGED_CAPACITY || left === 0 || right === 0;
}

/** If it shared its code with `insertAt`, V8 would treat the ids as objects, and copy them several times as slowly. */
function insertId(ids: number[], at: number, id: number): void {
  ids.push(id);
  for (let i = ids.length - 1; i > at; i--) ids[i] = ids[i - 1] as number;
  ids[at] = id;
}

function insertAt<T>(list: T[], at: number, value: T): void {
  list.push(value);
  for (let i = list.length - 1; i > at; i--) list[i] = list[i - 1] as T;
  list[at] = value;
}

function removeAt(list: unknown[], at: number): void {
  for (let i = at + 1; i < list.length; i++) list[i - 1] = list[i];
  list.length--;
}
