/**
 * Saves the key index in pieces, so that the next opening need not read every record. The pieces contain the versions
 * that were in the store when it began; requests may be applied in between. Until it is closed, compaction waits.
 */
import { type PieceHeader, PieceWriter } from './index-piece.js';
import { endOfKeys } from './key-bytes.js';
import { KeyCursor } from './key-cursor.js';
import type { KvState } from './kv-state.js';

export class IndexSave {
  private readonly writer = new PieceWriter();
  /** The first key with versions that were not visited; null if there is none. */
  private resumeAt: string | null = '';
  /** How many versions of that key are in earlier pieces. */
  private resumeAfter = 0;
  private piece = 0;
  private neededRevision = 0;
  private readonly release: () => void;

  constructor(
    private readonly state: KvState,
    /** All versions up to this revision are in the store. */
    private readonly revision: number,
    released: () => void,
  ) {
    this.release = state.pin(released);
  }

  /** The next piece, with at most `maxVersions` versions; null after the last one. Valid until the next call. */
  next(maxVersions: number): Uint8Array | null {
    if (this.resumeAt === null) return null;
    this.visit(this.resumeAt, maxVersions);
    const { revision, neededRevision } = this;
    const header: PieceHeader = { piece: this.piece, isLast: this.resumeAt === null, revision, neededRevision };
    this.piece++;
    return this.writer.take(header);
  }

  close(): void {
    this.release();
  }

  private visit(from: string, maxVersions: number): void {
    const cursor = new KeyCursor(this.state.index, from, endOfKeys);
    for (let left = maxVersions; left > 0 && this.writer.hasRoom; ) {
      const entry = cursor.next();
      if (entry === null) {
        this.resumeAt = null;
        return;
      }
      const count = entry.positionAt(this.revision) + 1;
      if (entry.main > this.revision && count > 0) this.neededRevision = Math.max(this.neededRevision, entry.main);
      const first = this.resumeAfter;
      if (count - first > left) {
        this.resumeAt = entry.key;
        this.resumeAfter += left;
        this.writer.addNote(entry, first, this.resumeAfter);
        return;
      }
      if (count > 0) this.writer.add(entry, first, count - 1);
      left -= Math.max(1, count - first);
      this.resumeAfter = 0;
    }
    this.resumeAt = cursor.resumeAt;
  }
}
