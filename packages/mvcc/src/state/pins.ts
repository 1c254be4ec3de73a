/**
 * Tracks what open readers need from compaction. A reader pins one revision, and compaction goes on up to the oldest
 * pinned one. New readers never start below the compacted revision, so overlapping readers cannot starve compaction.
 */
export class Pins {
  /** The number of readers of each pinned revision. */
  private readonly readers = new Map<number, number>();
  private indexPins = 0;
  /** The number of pins of both kinds. */
  size = 0;

  /** Infinity if no revision is pinned. */
  get oldestRevision(): number {
    let oldest = Number.POSITIVE_INFINITY;
    for (const revision of this.readers.keys()) oldest = Math.min(oldest, revision);
    return oldest;
  }

  allowCompactionAt(revision: number): boolean {
    return this.indexPins === 0 && revision <= this.oldestRevision;
  }

  /**
   * Keeps what a compaction at `revision` would keep. Positions of versions may still change, and other keys may be
   * removed. The returned function unpins, once, and then calls `released`.
   */
  pinRevision(revision: number, released?: () => void): () => void {
    return this.pin((change) => {
      const readers = (this.readers.get(revision) ?? 0) + change;
      if (readers === 0) this.readers.delete(revision);
      else this.readers.set(revision, readers);
    }, released);
  }

  /** Like `pinRevision`, but suspends compaction entirely. Only for work whose duration no client controls. */
  pinIndex(released: () => void): () => void {
    return this.pin((change) => {
      this.indexPins += change;
    }, released);
  }

  private pin(count: (change: 1 | -1) => void, released?: () => void): () => void {
    let isPinned = true;
    this.size++;
    count(1);
    return () => {
      if (!isPinned) return;
      isPinned = false;
      this.size--;
      count(-1);
      released?.();
    };
  }
}
