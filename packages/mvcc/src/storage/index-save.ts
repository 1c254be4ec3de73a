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
import { READ_WORK, TimeSlice } from '../state/time-slice.js';
import { type Newest, PieceWriter } from './index-piece.js';

export class IndexSave {
  private readonly writer = new PieceWriter();
  /** The first key with versions that were not visited; null if there is none. */
  private resumeAt: string | null = '';
  /** How many versions of that key are in earlier pieces. */
  private resumeAfter = 0;
  private piece = 0;
  /** How many versions the unfinished piece has. */
  private versions = 0;
  /** The last piece has been returned. */
  private isOver = false;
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
   * Works on the next piece for a few milliseconds. Returns true once `next` has nothing left to read. Throws the errors of
   * a read.
   */
  prepare(maxVersions: number): boolean {
    if (this.resumeAt === null) return true;
    const slice = new TimeSlice(this.state.now);
    const cursor = new KeyCursor(this.state.index, this.resumeAt, END_OF_KEYS);
    while (this.versions < maxVersions && this.writer.hasRoom && !slice.isOver) {
      const entry = cursor.next();
      if (entry === null) {
        this.resumeAt = null;
        return true;
      }
      const count = entry.positionAt(this.revision) + 1;
      const first = this.resumeAfter;
      const left = maxVersions - this.versions;
      if (count - first > left) {
        this.resumeAt = entry.key;
        this.resumeAfter += left;
        this.versions = maxVersions;
        this.writer.addNote(entry, first, this.resumeAfter);
        return true;
      }
      if (count > 0) this.writer.add(entry, first, count - 1, this.asNewest(entry, count - 1, slice));
      this.versions += Math.max(1, count - first);
      this.resumeAfter = 0;
    }
    this.resumeAt = cursor.resumeAt;
    return !slice.isOver;
  }

  /**
   * The next piece, with at most `maxVersions` versions; null after the last one. Valid until the next call. Throws the
   * errors of a read.
   */
  next(maxVersions: number): Uint8Array | null {
    if (this.isOver) return null;
    while (!this.prepare(maxVersions));
    this.versions = 0;
    this.isOver = this.resumeAt === null;
    return this.writer.take({ piece: this.piece++, isLast: this.isOver, revision: this.revision });
  }

  close(): void {
    this.release();
  }

  /** The numbers that the key had when this version was its newest. */
  private asNewest(entry: KeyEntry, position: number, slice: TimeSlice): Newest {
    const { createRevision, version, lease, live } = entry;
    const laterVersions = entry.newest - position;
    const hasOnlyNewValues = live && createRevision <= this.revision && this.state.leasesKeptAfter <= this.revision;
    if (laterVersions === 0 || hasOnlyNewValues) {
      return { createRevision, version: version - laterVersions, lease: lease?.id ?? 0n };
    }
    const record = this.state.reader.peek(entry, position);
    slice.spend(READ_WORK);
    return keyValueOf(record, true);
  }
}
