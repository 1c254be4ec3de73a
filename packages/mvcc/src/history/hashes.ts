/** The requests for a hash over the history. Later compactions wait until a walk is closed, and `released` is called then. */
import type { Outcome } from '../contracts/outcome.js';
import { readRevision } from '../requests/selection.js';
import type { KvState } from '../state/kv-state.js';
import type { CompactionHashes } from './compaction-hashes.js';
import { type HashSteps, HashWalk, type KvHash } from './state-hash.js';

export class Hashes {
  constructor(
    private readonly state: KvState,
    private readonly compacted: CompactionHashes,
    private readonly released: () => void,
  ) {}

  openHash(revision: number): Outcome<{ readonly walk: HashWalk }> {
    const last = readRevision(this.state, revision);
    if (typeof last !== 'number') return last;
    return { ok: true, walk: new HashWalk(this.state, last, this.released) };
  }

  openLastingHash(revision: number): Outcome<{ readonly walk: HashSteps }> {
    const span = this.compacted.find(revision);
    if (span === undefined) return this.openHash(revision);
    const { found, compactRevision } = span;
    if (found !== null) return { ok: true, walk: { step: () => found, close: () => undefined } };
    return { ok: true, walk: new HashWalk(this.state, revision, this.released, compactRevision) };
  }

  hashKv(revision: number): Outcome<KvHash> {
    const opened = this.openHash(revision);
    if (!opened.ok) return opened;
    const hash = opened.walk.step(Number.POSITIVE_INFINITY) as KvHash;
    opened.walk.close();
    return { ok: true, ...hash };
  }
}
