/**
 * A hash over the history up to a revision: all versions at or before it that the last compaction keeps, whether or not
 * the others are removed already. It is computed from the checksums in the index, without disk reads. If members with
 * the same compacted revision have different hashes, they have diverged. It is computed in steps; until it is closed,
 * later compactions wait.
 */
import type { KeyEntry } from '../key-index/key-entry.js';
import { VersionWalk } from '../key-index/version-walk.js';
import { RecordKind, RunningSum } from '../records/records-sum.js';
import type { KvState } from '../state/kv-state.js';

export interface KvHash {
  /** uint32 */
  readonly hash: number;
  /** The last revision that the hash covers. */
  readonly revision: number;
  /** -1 before the first compaction. */
  readonly compactRevision: number;
}

/**
 * Adds those versions of a key, from position `from` to below `to`, that belong to the hash of `revision` if
 * `compactRevision` was compacted last.
 */
export function addVersions(
  sum: RunningSum,
  { revision, compactRevision }: Omit<KvHash, 'hash'>,
  entry: KeyEntry,
  from: number,
  to: number,
): void {
  const end = Math.min(to, entry.positionAt(revision) + 1);
  for (let position = Math.max(from, entry.countDroppedBy(compactRevision)); position < end; position++) {
    const minor = entry.subAt(position) * 2 + (entry.liveAt(position) ? 0 : 1);
    sum.add(RecordKind.revision, entry.mainAt(position), minor, entry.checksumAt(position));
  }
}

/** A hash that is computed in steps. */
export interface HashSteps {
  /** Visits at most `maxKeys` keys. Null if there are more. */
  step(maxKeys: number): KvHash | null;
  /** Until then, later compactions wait. */
  close(): void;
}

export class HashWalk implements HashSteps {
  private readonly sum = new RunningSum();
  private readonly walk = new VersionWalk();
  private readonly release: () => void;

  constructor(
    private readonly state: KvState,
    private readonly revision: number,
    released: () => void,
    /** What only later compactions drop must not be removed yet. */
    private readonly compactRevision: number = state.compacted,
  ) {
    this.release = state.pins.pinRevision(compactRevision, released);
  }

  step(maxKeys: number): KvHash | null {
    const { sum, revision, compactRevision } = this;
    const span = { revision, compactRevision };
    const isDone = this.walk.step(this.state.index, maxKeys, (entry, from, to) =>
      addVersions(sum, span, entry, from, to),
    );
    return isDone ? { hash: sum.fold(), ...span } : null;
  }

  close(): void {
    this.release();
  }
}
