/**
 * Saves the key index in pieces, so that the next opening need not read every record. The pieces contain the versions
 * that were in the store when it began; requests may be applied in between, and leave no trace in it, since a crash
 * may undo them. Until it is closed, compaction waits.
 */
import { END_OF_KEYS } from '../contracts/key-bytes.js';
import { KeyCursor } from '../key-index/key-cursor.js';
import type { KeyEntry } from '../key-index/key-entry.js';
import { keyValueOf } from '../records/version-record.js';
import type { KvState } from '../state/kv-state.js';
import { type Newest, PieceWriter } from './index-piece.js';

export class IndexSave {
  private readonly writer = new PieceWriter();
  /** The first key with versions that were not visited; null if there is none. */
  private resumeAt: string | null = '';
  /** How many versions of that key are in earlier pieces. */
  private resumeAfter = 0;
  private piece = 0;
  private readonly release: () => void;

  constructor(
    private readonly state: KvState,
    /** All versions up to this revision are in the store. */
    private readonly revision: number,
    released: () => void,
  ) {
    this.release = state.pins.pinIndex(released);
  }

  /**
   * The next piece, with at most `maxVersions` versions; null after the last one. Valid until the next call. Throws the
   * errors of a read.
   */
  next(maxVersions: number): Uint8Array | null {
    if (this.resumeAt === null) return null;
    this.visit(this.resumeAt, maxVersions);
    return this.writer.take({ piece: this.piece++, isLast: this.resumeAt === null, revision: this.revision });
  }

  close(): void {
    this.release();
  }

  private visit(from: string, maxVersions: number): void {
    const cursor = new KeyCursor(this.state.index, from, END_OF_KEYS);
    for (let left = maxVersions; left > 0 && this.writer.hasRoom;) {
      const entry = cursor.next();
      if (entry === null) {
        this.resumeAt = null;
        return;
      }
      const count = entry.positionAt(this.revision) + 1;
      const first = this.resumeAfter;
      if (count - first > left) {
        this.resumeAt = entry.key;
        this.resumeAfter += left;
        this.writer.addNote(entry, first, this.resumeAfter);
        return;
      }
      if (count > 0) this.writer.add(entry, first, count - 1, this.asNewest(entry, count - 1));
      left -= Math.max(1, count - first);
      this.resumeAfter = 0;
    }
    this.resumeAt = cursor.resumeAt;
  }

  private asNewest(entry: KeyEntry, position: number): Newest {
    // If the version was replaced since, only its record has these numbers.
    if (!entry.isNewest(position)) return keyValueOf(this.state.reader.peek(entry, position), true);
    return { createRevision: entry.createRevision, version: entry.version, lease: entry.lease?.id ?? 0n };
  }
}
