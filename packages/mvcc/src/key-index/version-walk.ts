/**
 * Visits all versions in the index, a limited number at a time, also if one key has millions. Requests may be applied
 * between the steps, and compaction may run: each version that it keeps is visited once.
 */
import { END_OF_KEYS } from '../contracts/key-bytes.js';
import { KeyCursor } from './key-cursor.js';
import type { KeyEntry } from './key-entry.js';
import type { KeyTree } from './key-tree.js';

/** A step takes so many versions for each key that it may visit: they cost less than a key. */
const VERSIONS_PER_KEY = 16;

export class VersionWalk {
  /** The next version of a key that was visited in part. Not a position, which compaction would shift. */
  private partial: { readonly key: string; readonly main: number; readonly sub: number } | null = null;

  constructor(
    /** The key to continue with; null if all were visited. */
    private resumeAt: string | null = '',
  ) {}

  /** `visit` gets a key with the positions of some versions, from `from` to below `to`. True if all are visited. */
  step(index: KeyTree, maxKeys: number, visit: (entry: KeyEntry, from: number, to: number) => void): boolean {
    if (this.resumeAt === null) return true;
    const cursor = new KeyCursor(index, this.resumeAt, END_OF_KEYS);
    for (let visited = 0, left = maxKeys * VERSIONS_PER_KEY; visited < maxKeys; visited++) {
      const entry = cursor.next();
      if (entry === null) {
        this.resumeAt = null;
        return true;
      }
      const { partial } = this;
      const from =
        partial !== null && partial.key === entry.key ? entry.countBeforeVersion(partial.main, partial.sub) : 0;
      const to = Math.min(entry.count, from + left);
      visit(entry, from, to);
      if (to < entry.count) {
        this.resumeAt = entry.key;
        this.partial = { key: entry.key, main: entry.mainAt(to), sub: entry.subAt(to) };
        return false;
      }
      left -= to - from;
      this.partial = null;
    }
    this.resumeAt = cursor.resumeAt;
    return false;
  }
}
