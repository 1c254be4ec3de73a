/**
 * Delays work that is cheaper after a compaction. The work waits only for the compactions that were pending when it
 * first asked: under load, there may never be a moment without one.
 */
import type { Mvcc } from '@understudy/mvcc';

export class CompactionGate {
  #awaitedRevision: number | null = null;

  /** True if the work may run now. The next call then starts a new wait. */
  tryPass({ compactedRevision, physicallyCompactedRevision }: Mvcc): boolean {
    this.#awaitedRevision ??= compactedRevision;
    if (physicallyCompactedRevision < this.#awaitedRevision) return false;
    this.#awaitedRevision = null;
    return true;
  }
}
