/**
 * The hashes that compacted revisions had before their compaction, as etcd keeps them: the hash of a revision stays the
 * same when that revision is compacted. They are computed some keys at a time, before the compaction removes anything,
 * and are only in memory.
 */
import type { KeyTree } from '../key-index/key-tree.js';
import { VersionWalk } from '../key-index/version-walk.js';
import { RunningSum } from '../records/records-sum.js';
import { addVersions, type KvHash } from './state-hash.js';

/** As many as in etcd. */
const MAX_KEPT = 10;

export interface CompactedSpan {
  readonly revision: number;
  /** The compaction before this one; -1 if there was none. */
  readonly compactRevision: number;
  /** Null until all keys are visited. Nothing of the span is removed before. */
  found: KvHash | null;
}

export class CompactionHashes {
  /** Ascending by revision. */
  private readonly spans: CompactedSpan[] = [];
  /** The spans that are hashed now, each with its sum so far. */
  private sums: ReadonlyMap<CompactedSpan, RunningSum> = new Map();
  private walk = new VersionWalk();

  /** To be called when `revision` is compacted, with the revision of the compaction before. */
  add(revision: number, compactRevision: number): void {
    this.spans.push({ revision, compactRevision, found: null });
    if (this.spans.length > MAX_KEPT) this.spans.shift();
  }

  find(revision: number): CompactedSpan | undefined {
    return this.spans.find((span) => span.revision === revision);
  }

  /** What was compacted after this revision is still to be hashed; null if nothing is. */
  get hashedUpTo(): number | null {
    return this.spans.find(({ found }) => found === null)?.compactRevision ?? null;
  }

  /** Visits at most `maxKeys` keys. True if every span that was there when the visit of all keys began is hashed. */
  step(index: KeyTree, maxKeys: number): boolean {
    if (this.sums.size === 0) this.begin();
    if (this.sums.size === 0) return true;
    const isDone = this.walk.step(index, maxKeys, (entry, from, to) => {
      for (const [span, sum] of this.sums) addVersions(sum, span, entry, from, to);
    });
    if (isDone) this.end();
    return isDone;
  }

  private begin(): void {
    const waiting = this.spans.filter(({ found }) => found === null);
    this.sums = new Map(waiting.map((span) => [span, new RunningSum()]));
    this.walk = new VersionWalk();
  }

  private end(): void {
    for (const [span, sum] of this.sums) {
      const { revision, compactRevision } = span;
      span.found = { hash: sum.fold(), revision, compactRevision };
    }
    this.sums = new Map();
  }
}
