/**
 * The content of a log according to its writes, as terms by index. Entries that a snapshot covers count as present,
 * with the terms that were committed.
 */
import type { LogWrite } from '@understudy/raft-node';

export class ShadowLog {
  // By index; entries above `last` are leftovers.
  private terms = new Map([[0, 0]]);
  last = 0;
  /** Everything up to here was once covered by a snapshot. */
  covered = 0;

  term(index: number): number {
    return index <= this.last ? (this.terms.get(index) ?? 0) : 0;
  }

  /** Whether the log has the entry, or a snapshot that includes it. */
  holds(index: number, term: number): boolean {
    return index <= this.covered || (index <= this.last && this.terms.get(index) === term);
  }

  apply({ entries, snapshot }: Pick<LogWrite, 'entries' | 'snapshot'>): void {
    if (snapshot !== null) {
      this.covered = snapshot.index;
      this.last = snapshot.index;
      this.terms.set(snapshot.index, snapshot.term);
    }
    for (const { index, term } of entries) {
      this.terms.set(index, term);
      this.last = index;
    }
  }

  /** Everything after `last` is lost. If the log begins at `first`, a snapshot covers the earlier entries. */
  cutTo(first: number, last: number): void {
    this.last = last;
    this.covered = Math.min(this.covered, first - 1);
  }

  put(index: number, term: number): void {
    this.terms.set(index, term);
  }

  copyFrom(other: ShadowLog): void {
    this.terms = new Map(other.terms);
    this.last = other.last;
    this.covered = other.covered;
  }
}
