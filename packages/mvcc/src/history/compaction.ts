/**
 * Removes compacted versions from index and store in the background, some keys at a time. Reads cannot observe the
 * progress: the compacted revision changes when the request is applied. The versions of a key are removed oldest
 * first, so that a tombstone is never removed before the versions that it hides. Each round over the keys has a fixed
 * target: the compacted revision, or the oldest pinned one if that is lower.
 */
import { END_OF_KEYS } from '../contracts/key-bytes.js';
import { KeyCursor } from '../key-index/key-cursor.js';
import type { KeyEntry } from '../key-index/key-entry.js';
import type { KvState } from '../state/kv-state.js';
import { CompactionHashes } from './compaction-hashes.js';
import { DropList } from './drop-list.js';

export interface CompactionLimits {
  readonly compactionStepKeys: number;
  readonly maxPendingDeletes: number;
}

/** The stored versions that a flush deletes. */
export interface Deletions {
  /** In threes: main, sub, checksum. */
  readonly versions: readonly number[];
  /** The same by key; null if there are none. */
  readonly dropList: DropList | null;
}

export class Compaction {
  /** All versions compacted at this revision are removed. scrubbed <= state.compacted */
  scrubbed: number;
  /** The round in progress: its revision, and the first key that it has not visited. */
  private target = -1;
  private resumeAt: string | null = null;
  /** Stored versions to delete with the next flush: main, sub, checksum of each. */
  private deletes: number[] = [];
  private dropList: DropList | null = null;
  readonly hashes = new CompactionHashes();
  /** Versions removed since the opening. */
  removed = 0;

  constructor(
    private readonly state: KvState,
    private readonly limits: CompactionLimits,
    scrubbed: number,
  ) {
    this.scrubbed = scrubbed;
  }

  get pending(): boolean {
    return this.scrubbed < this.state.compacted;
  }

  /** There is work that need not wait for a flush or a reader. */
  get ready(): boolean {
    if (!this.pending || this.isFull) return false;
    return this.state.pins.allowCompactionAt(this.resumeAt === null ? this.scrubbed + 1 : this.target);
  }

  /** The next flush has as many deletions as one may have. */
  private get isFull(): boolean {
    return this.pendingDeletes >= this.limits.maxPendingDeletes || this.dropList?.isFull === true;
  }

  get pendingDeletes(): number {
    return this.deletes.length / 3;
  }

  /** There are deletions to flush, and `step` can do nothing before that. */
  get awaitsFlush(): boolean {
    return this.deletes.length > 0 && !this.ready;
  }

  step(): void {
    if (!this.ready) return;
    if (this.resumeAt === null) {
      if (!this.hashes.step(this.state.index, this.limits.compactionStepKeys)) return;
      this.target = Math.min(this.hashes.hashedUpTo ?? this.state.compacted, this.state.pins.oldestRevision);
      this.resumeAt = '';
    }
    const cursor = new KeyCursor(this.state.index, this.resumeAt, END_OF_KEYS);
    const emptied: string[] = [];
    let entry = cursor.next();
    for (let visited = 1; entry !== null; visited++) {
      const left = this.compactKey(entry);
      if (left === 'nothing') emptied.push(entry.key);
      if (left === 'compacted-versions') break;
      entry = cursor.next();
      if (visited === this.limits.compactionStepKeys || this.isFull) break;
    }
    this.resumeAt = entry?.key ?? null;
    // After the walk, since a removal invalidates the cursor.
    for (const key of emptied) this.state.index.remove(key);
    if (this.resumeAt !== null) return;
    this.scrubbed = this.target;
    this.state.changeCounts.forgetBefore(this.target);
  }

  takeDeletions(): Deletions {
    const taken = { versions: this.deletes, dropList: this.dropList };
    this.deletes = [];
    this.dropList = null;
    return taken;
  }

  /** Removes at most `maxPendingDeletes` versions. Returns what is left of the key. */
  private compactKey(entry: KeyEntry): 'nothing' | 'kept-versions' | 'compacted-versions' {
    const dropped = entry.countDroppedBy(this.target);
    if (dropped === 0) return 'kept-versions';
    const removed = Math.min(dropped, this.limits.maxPendingDeletes);
    const deletesBefore = this.deletes.length;
    this.removed += removed;
    for (let position = 0; position < removed; position++) {
      const main = entry.mainAt(position);
      const sub = entry.subAt(position);
      if (!this.state.log.drop(main, sub)) this.deletes.push(main, sub, entry.checksumAt(position));
      this.state.records--;
      this.state.bytes -= entry.sizeAt(position);
    }
    if (this.deletes.length > deletesBefore) {
      this.dropList ??= new DropList();
      this.dropList.add(entry, removed - 1);
    }
    if (removed === entry.count) return 'nothing';
    entry.dropOldest(removed);
    return removed < dropped ? 'compacted-versions' : 'kept-versions';
  }
}
