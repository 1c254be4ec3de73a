/**
 * Watchers in the order in which they were added, and by key: those of single keys are in a map, those of ranges in an
 * interval tree. A watcher is in one group at most. Adding or removing one does not visit the others.
 */
import { IntervalTree } from '../collections/interval-tree.js';
import type { Watcher } from './watcher.js';

export class WatcherGroup {
  /** The ends of a list through the watchers. In a `Set`, finding the first one passes all that were removed before it. */
  first: Watcher | null = null;
  private last: Watcher | null = null;
  size = 0;
  private readonly byKey = new Map<string, Watcher[]>();
  private readonly byRange = new IntervalTree<Watcher>();

  all(): Watcher[] {
    const all: Watcher[] = [];
    for (let watcher = this.first; watcher !== null; watcher = watcher.next) all.push(watcher);
    return all;
  }

  /** Moves the watcher after all others. */
  moveToEnd(watcher: Watcher): void {
    this.unlink(watcher);
    this.link(watcher);
  }

  add(watcher: Watcher): void {
    this.link(watcher);
    if (watcher.to !== null) {
      this.byRange.add(watcher.from, watcher.to, watcher);
      return;
    }
    const same = this.byKey.get(watcher.from);
    watcher.slot = same?.length ?? 0;
    if (same === undefined) this.byKey.set(watcher.from, [watcher]);
    else same.push(watcher);
  }

  remove(watcher: Watcher): void {
    if (watcher.group !== this) return;
    this.unlink(watcher);
    if (watcher.to !== null) {
      this.byRange.remove(watcher.from, watcher.to, watcher);
      return;
    }
    const same = this.byKey.get(watcher.from) as Watcher[];
    const last = same.pop() as Watcher;
    if (same.length === 0) this.byKey.delete(watcher.from);
    if (last === watcher) return;
    same[watcher.slot] = last;
    last.slot = watcher.slot;
  }

  /** Appends every watcher of `key`. */
  collect(key: string, found: Watcher[]): void {
    const same = this.byKey.get(key);
    if (same !== undefined) for (const watcher of same) found.push(watcher);
    this.byRange.collect(key, found);
  }

  private link(watcher: Watcher): void {
    watcher.group = this;
    watcher.previous = this.last;
    if (this.last === null) this.first = watcher;
    else this.last.next = watcher;
    this.last = watcher;
    this.size++;
  }

  private unlink(watcher: Watcher): void {
    const { previous, next } = watcher;
    if (previous === null) this.first = next;
    else previous.next = next;
    if (next === null) this.last = previous;
    else next.previous = previous;
    watcher.group = null;
    watcher.previous = null;
    watcher.next = null;
    this.size--;
  }
}
