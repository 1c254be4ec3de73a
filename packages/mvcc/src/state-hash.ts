/**
 * A hash over the history up to a revision: all versions at or before it that the last compaction keeps, whether or not
 * the others are removed already. It is computed from the checksums in the index, without disk reads. If members with
 * the same compacted revision have different hashes, they have diverged. It is computed in steps; until it is closed,
 * compaction waits.
 */
import { endOfKeys } from './key-bytes.js';
import { KeyCursor } from './key-cursor.js';
import type { KeyEntry } from './key-entry.js';
import type { KvState } from './kv-state.js';
import { RecordKind, RunningSum } from './records-sum.js';

export interface KvHash {
  /** uint32 */
  readonly hash: number;
  /** The last revision that the hash covers. */
  readonly revision: number;
  /** -1 before the first compaction. */
  readonly compactRevision: number;
}

/** Adds the versions of a key that belong to the hash of `revision` if `compactRevision` was compacted last. */
export function addVersions(sum: RunningSum, entry: KeyEntry, revision: number, compactRevision: number): void {
  const end = entry.positionAt(revision) + 1;
  for (let position = entry.countDroppedBy(compactRevision); position < end; position++) {
    const minor = entry.subAt(position) * 2 + (entry.liveAt(position) ? 0 : 1);
    sum.add(RecordKind.revision, entry.mainAt(position), minor, entry.checksumAt(position));
  }
}

/** A hash that is computed in steps. */
export interface HashSteps {
  /** Visits at most `maxKeys` keys. Null if there are more. */
  step(maxKeys: number): KvHash | null;
  /** Until then, compaction waits. */
  close(): void;
}

export class HashWalk implements HashSteps {
  private readonly sum = new RunningSum();
  /** The first key that was not visited; null if all were. */
  private resumeAt: string | null = '';
  private readonly release: () => void;

  constructor(
    private readonly state: KvState,
    private readonly revision: number,
    released: () => void,
    /** What only later compactions drop must not be removed yet. */
    private readonly compactRevision: number = state.compacted,
  ) {
    this.release = state.pin(released);
  }

  step(maxKeys: number): KvHash | null {
    if (this.resumeAt !== null) this.visit(this.resumeAt, maxKeys);
    if (this.resumeAt !== null) return null;
    return { hash: this.sum.fold(), revision: this.revision, compactRevision: this.compactRevision };
  }

  close(): void {
    this.release();
  }

  private visit(from: string, maxKeys: number): void {
    const cursor = new KeyCursor(this.state.index, from, endOfKeys);
    for (let visited = 0; visited < maxKeys; visited++) {
      const entry = cursor.next();
      if (entry === null) {
        this.resumeAt = null;
        return;
      }
      addVersions(this.sum, entry, this.revision, this.compactRevision);
    }
    this.resumeAt = cursor.resumeAt;
  }
}
