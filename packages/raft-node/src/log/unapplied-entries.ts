/**
 * The entries that this member has appended as the leader, until it has applied them. A log keeps only its end in memory,
 * and `scanUnapplied` must not wait for the disk behind a backlog of writes. The core limits these entries to
 * `maxUncommittedBytes`.
 */
import type { Entry } from '@understudy/raft-core';

interface Batch {
  /** Not empty. */
  readonly entries: readonly Entry[];
  next: Batch | null;
}

export class UnappliedEntries {
  // Oldest first.
  #head: Batch | null = null;
  #tail: Batch | null = null;

  add(entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    const batch: Batch = { entries, next: null };
    if (this.#tail === null) this.#head = batch;
    else this.#tail.next = batch;
    this.#tail = batch;
  }

  dropThrough(index: number): void {
    while (this.#head !== null && (this.#head.entries.at(-1) as Entry).index <= index) this.#drop(this.#head);
  }

  /**
   * Some of the entries from `lo` to `hi`, beginning with `lo`; null if that is not here. `term` must be one in which this
   * member still leads, since only such entries cannot have been replaced.
   */
  slice(lo: number, hi: number, term: number): readonly Entry[] | null {
    for (let batch = this.#head; batch !== null; batch = batch.next) {
      const { index } = batch.entries[0] as Entry;
      if (batch.entries[lo - index]?.term === term) return batch.entries.slice(lo - index, hi - index + 1);
    }
    return null;
  }

  #drop(head: Batch): void {
    this.#head = head.next;
    // Otherwise one batch in the old generation of the heap would keep all later ones.
    head.next = null;
    if (this.#head === null) this.#tail = null;
  }
}
